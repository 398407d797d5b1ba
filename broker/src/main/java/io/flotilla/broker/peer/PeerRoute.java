package io.flotilla.broker.peer;

import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.PeerHelloRequest;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Chooses the address that a link dials: the configured one, or one that the peer has {@linkplain VoterAnnouncement announced}. A process
 * that answers keeps its link, unless it proves to be a copy of one at the configured address. Lives on the link's loop, except where noted.
 */
@NullMarked
final class PeerRoute {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** By process. Each try breaks the link, and a copy from before a real move claims the configured address too. */
    private static final int MAX_YIELDS = 3;

    private final PeerDialer configured;
    private volatile PeerDialer current;

    /** Serves one dial, so a link returns to the configured address once the announcements end. */
    private volatile @Nullable InetSocketAddress announced;

    private volatile List<UUID> announcedDirectories = List.of();

    /** The incarnation of the last process that this route has yielded to, and how often it has. */
    private long claimant;

    private int yields;
    private boolean hasBeenUp;

    /** The last logged failure at the configured address, and at any other. */
    private String configuredFailure = "";

    private String announcedFailure = "";

    PeerRoute(PeerDialer configured) {
        this.configured = configured;
        this.current = configured;
    }

    /** Any thread. */
    InetSocketAddress configuredAddress() {
        return configured.address();
    }

    /** Any thread. */
    PeerDialer dialer() {
        return current;
    }

    /** Any thread. */
    void announce(HostPort address, List<UUID> directories) {
        announcedDirectories = directories;
        announced = InetSocketAddress.createUnresolved(address.host(), address.port());
    }

    /** Chooses the address for the dial after a failed one. Returns whether it is another. */
    boolean failOver() {
        InetSocketAddress failed = current.address();
        InetSocketAddress next = announced;
        announced = null;
        current = next == null || next.equals(failed) ? configured : configured.at(next);
        return !current.address().equals(failed);
    }

    /**
     * Returns to the configured address if a refused process claims it and has the same log directories as the announced one. A machine
     * that returns after its replacement has other directories. Returns whether the link must dial again.
     */
    boolean yieldTo(PeerHelloRequest refused) {
        HostPort home = new HostPort(
                configuredAddress().getHostString(), configuredAddress().getPort());
        if (!hasMoved()
                || !home.toString().equals(refused.voterAddress())
                || Collections.disjoint(announcedDirectories, refused.directories())) {
            return false;
        }
        yields = refused.incarnation() == claimant ? yields : 0;
        claimant = refused.incarnation();
        if (yields == MAX_YIELDS) {
            return false;
        }
        yields++;
        LOG.warn("Leaving {}, which seems to be a copy of {}; stop one of them", current.name(), configured.name());
        current = configured;
        return true;
    }

    void established() {
        hasBeenUp = true;
        configuredFailure = "";
        announcedFailure = "";
        LOG.info("Link to {} is up", current.name());
        if (hasMoved()) {
            LOG.warn(
                    "Found {}, but expected {}; correct controller.quorum.voters before this broker's next start",
                    current.name(),
                    configured.name());
        }
    }

    /** Logs a failure once, however often it repeats. */
    void complain(String failure) {
        complain(Level.WARN, failure);
    }

    /** The same for a peer that does not answer at all. If the link has been up, the peer's loss has its own warning. */
    void complainOfSilence(String failure) {
        complain(hasBeenUp ? Level.INFO : Level.WARN, failure);
    }

    private void complain(Level level, String failure) {
        if (!failure.equals(hasMoved() ? announcedFailure : configuredFailure)) {
            LOG.atLevel(level).log("{}", failure);
        }
        if (hasMoved()) {
            announcedFailure = failure;
        } else {
            configuredFailure = failure;
        }
    }

    private boolean hasMoved() {
        return !current.address().equals(configured.address());
    }
}

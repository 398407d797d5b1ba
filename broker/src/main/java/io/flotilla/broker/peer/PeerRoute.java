package io.flotilla.broker.peer;

import io.flotilla.wire.frame.HostPort;
import java.net.InetSocketAddress;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the address that a link dials: the configured one, or one that the peer has {@linkplain VoterAnnouncement announced}. Only a
 * failed dial changes it, so a process that answers keeps its link. Lives on the link's loop, except where noted.
 */
@NullMarked
final class PeerRoute {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    private final PeerDialer configured;
    private volatile PeerDialer current;

    /** Serves one dial, so a link returns to the configured address once the announcements end. */
    private volatile @Nullable InetSocketAddress announced;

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
    void announce(HostPort address) {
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

    void established() {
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
        if (!failure.equals(hasMoved() ? announcedFailure : configuredFailure)) {
            LOG.warn("{}", failure);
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

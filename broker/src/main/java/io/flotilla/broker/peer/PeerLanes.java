package io.flotilla.broker.peer;

import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.wire.message.PeerHelloResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of a link, from one successful handshake until the link goes down: the link's own, and a {@link PeerLane} for each event
 * loop. A loop whose lane cannot be opened uses the link's connection instead. No loop changes its connection once the link is up, so its
 * frames keep their order. Lives on the link's loop; once it is ready, {@link #of} and {@link #pendingBytes} are for any thread.
 */
@NullMarked
final class PeerLanes {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLanes.class);

    private final PeerDialer dialer;
    private final EventLoop loop;
    private final Connection main;
    private final List<PeerLane> lanes = new ArrayList<>();
    /** By loop; null where the loop has no lane. Written only until the link is up. */
    private final @Nullable Connection[] open;

    private final Runnable onReady;
    private final Consumer<String> onBroken;
    private EventLoop.@Nullable Timer deadline;
    /** Lanes that have neither opened nor failed. */
    private int opening;

    private boolean closed;

    /**
     * @param onReady runs once every loop has its connection
     * @param onBroken gets the reason when an open lane ends: frames may be lost
     */
    PeerLanes(PeerDialer dialer, EventLoop loop, Connection main, Runnable onReady, Consumer<String> onBroken) {
        this.dialer = dialer;
        this.loop = loop;
        this.main = main;
        this.open = new Connection[dialer.environment().scheduler().loops()];
        this.onReady = onReady;
        this.onBroken = onBroken;
    }

    /** Dials the lanes, unless there is only one loop or the other broker's answer offers none. */
    void open(PeerHelloResponse answer) {
        if (open.length == 1 || answer.session() == PeerReception.NO_SESSION) {
            onReady.run();
            return;
        }
        for (int i = 0; i < open.length; i++) {
            int number = i;
            lanes.add(new PeerLane(
                    dialer,
                    answer,
                    number,
                    connection -> loop.execute(() -> accepted(number, connection)),
                    reason -> loop.execute(() -> ended(number, reason))));
        }
        opening = lanes.size();
        deadline = loop.schedule(this::closeUnopened, PeerReception.SILENCE_MS);
        lanes.forEach(PeerLane::dial);
    }

    private void accepted(int number, Connection connection) {
        open[number] = connection;
        decided();
    }

    private void ended(int number, String reason) {
        if (closed) {
            return;
        }
        if (open[number] != null) {
            onBroken.accept(reason);
        } else {
            LOG.info("Event loop {} has no connection of its own to {}: {}", number, dialer.name(), reason);
            decided();
        }
    }

    private void decided() {
        if (--opening == 0 && !closed) {
            cancelDeadline();
            onReady.run();
        }
    }

    private void closeUnopened() {
        for (int i = 0; i < lanes.size(); i++) {
            if (open[i] == null) {
                lanes.get(i).close();
            }
        }
    }

    /** The link's own connection, for heartbeats, announcements and calls. */
    Connection main() {
        return main;
    }

    /** The connection for the frames of the event loop with this number. */
    Connection of(int number) {
        Connection lane = open[number];
        return lane == null ? main : lane;
    }

    /** Of all connections together, since they share the network. */
    long pendingBytes() {
        long bytes = main.pendingBytes();
        for (Connection lane : open) {
            bytes += lane == null ? 0 : lane.pendingBytes();
        }
        return bytes;
    }

    /** Closes the lanes, but not the link's own connection. */
    void close() {
        closed = true;
        cancelDeadline();
        lanes.forEach(PeerLane::close);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel();
        }
    }
}

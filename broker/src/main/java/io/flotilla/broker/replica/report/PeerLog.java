package io.flotilla.broker.replica.report;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;

/** Logs one warning when this broker loses a peer, and one line when the peer is back. Times are monotonic milliseconds. For one loop. */
@NullMarked
public final class PeerLog {
    private record Loss(long sinceMs, String why) {}

    private final Logger log;
    private final IntToLongFunction leadershipsLeft;
    private final Map<Integer, Loss> losses = new HashMap<>();
    private final Map<Integer, Long> incarnations = new HashMap<>();

    /** By peer, {@link #leadershipsLeft} when it was last heard. Other brokers may notice a loss first, and elect before this one does. */
    private final Map<Integer, Long> leftBefore = new HashMap<>();

    /** @param leadershipsLeft counts for a broker the leaderships that have passed from it to others */
    public PeerLog(Logger log, IntToLongFunction leadershipsLeft) {
        this.log = log;
        this.leadershipsLeft = leadershipsLeft;
    }

    /** The peer has answered so recently that no broker counts it as lost. */
    public void heard(int peer) {
        leftBefore.put(peer, leadershipsLeft.applyAsLong(peer));
    }

    /**
     * The peer no longer counts as alive.
     *
     * @param why a clause
     * @param lastHeardMs when it last answered
     */
    public void lost(int peer, String why, long lastHeardMs) {
        losses.put(peer, new Loss(lastHeardMs, why));
        log.warn("Lost broker {}, because {}. Its partitions elect other leaders", peer, why);
    }

    public void alive(int peer, long incarnation, long nowMs) {
        Loss loss = losses.remove(peer);
        boolean sameProcess = Objects.equals(incarnations.put(peer, incarnation), incarnation);
        if (loss == null) {
            log.info("Broker {} is alive", peer);
        } else {
            log.info(
                    "Broker {} is alive again after {} s, {}. It was lost because {}; {} of its leaderships moved",
                    peer,
                    String.format(Locale.ROOT, "%.1f", (nowMs - loss.sinceMs()) / 1e3),
                    sameProcess ? "as the same process" : "as a new process",
                    loss.why(),
                    leadershipsLeft.applyAsLong(peer) - leftBefore.getOrDefault(peer, 0L));
        }
        heard(peer);
    }
}

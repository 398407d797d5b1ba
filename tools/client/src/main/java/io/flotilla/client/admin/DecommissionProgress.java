package io.flotilla.client.admin;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * How far a decommission has come since the caller began to watch it. Immutable.
 *
 * @param bytesCopied the sum of all decreases of {@code bytesLeft}, which producers make grow in between
 * @param replicasMoved likewise for {@code replicasLeft}
 */
@NullMarked
public record DecommissionProgress(
        Duration elapsed, long bytesCopied, long bytesLeft, int replicasMoved, int replicasLeft) {
    /** Starts watching a broker. */
    public static DecommissionProgress of(Balancing.Broker broker) {
        return new DecommissionProgress(Duration.ZERO, 0, Math.max(0, broker.bytesToMove()), 0, broker.replicas());
    }

    /** Returns the progress after another poll, {@code elapsed} after the first. */
    public DecommissionProgress next(Balancing.Broker broker, Duration elapsed) {
        long bytes = Math.max(0, broker.bytesToMove());
        return new DecommissionProgress(
                elapsed,
                bytesCopied + Math.max(0, bytesLeft - bytes),
                bytes,
                replicasMoved + Math.max(0, replicasLeft - broker.replicas()),
                broker.replicas());
    }

    /** From 0 to 1: by bytes while there are some to copy, otherwise by replicas. */
    public double fraction() {
        if (bytesLeft > 0) {
            return (double) bytesCopied / (bytesCopied + bytesLeft);
        }
        return replicasLeft == 0 ? 1 : (double) replicasMoved / (replicasMoved + replicasLeft);
    }

    /** The time left at the average pace so far; empty until something has moved. */
    public Optional<Duration> timeLeft() {
        double done = fraction();
        return done == 0
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(Math.round(elapsed.toMillis() * (1 - done) / done)));
    }
}

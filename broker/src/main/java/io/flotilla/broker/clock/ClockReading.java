package io.flotilla.broker.clock;

/**
 * What a broker tells its peers about its clock. Times are in milliseconds since the epoch.
 *
 * @param systemMs its system clock
 * @param steadyMs the last confirmed time, or else the system clock at its start, plus the monotonic time since
 * @param confirmed whether {@code steadyMs} goes back to a majority's time
 * @param storedMs the newest timestamp that its metadata log had at its start; 0 if unknown
 */
public record ClockReading(long systemMs, long steadyMs, boolean confirmed, long storedMs) {
    ClockReading after(long elapsedMs) {
        return new ClockReading(systemMs + elapsedMs, steadyMs + elapsedMs, confirmed, storedMs);
    }
}

package io.flotilla.broker.quota;

/**
 * How much unused quota a client can save up, in milliseconds of its rate.
 *
 * @param clientMs for bytes, request time and connections
 * @param mutationMs for controller mutations
 */
public record QuotaWindows(long clientMs, long mutationMs) {
    public static final QuotaWindows DEFAULT = new QuotaWindows(1_000, 11_000);
}

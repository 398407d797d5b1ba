package io.flotilla.broker.share.deadletter;

/**
 * A record that a share group gave up on.
 *
 * @param rejected true if a consumer rejected it, false if it ran out of deliveries
 */
public record DeadLetter(long offset, int deliveries, boolean rejected) {}

package io.flotilla.broker.group.membership;

/**
 * Where a member stands after a heartbeat.
 *
 * @param assignmentChanged whether the member joined or its assignment differs from before, so that the response must carry it
 * @param heartbeatIntervalMs the group's interval, or less while the member waits for something that is about to come
 */
public record Standing<T extends Comparable<T>>(
        Progress<T> progress, boolean assignmentChanged, int heartbeatIntervalMs) {}

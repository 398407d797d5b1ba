package io.flotilla.broker.group.membership;

/**
 * The settings of one group, from the broker's properties and the group's configuration.
 *
 * @param maxSize the most members
 * @param assignmentIntervalMs the least time between two target assignments
 * @param initialDelayMs how long the first assignment of an empty group waits for more members
 */
public record GroupLimits(
        int sessionTimeoutMs, int heartbeatIntervalMs, int maxSize, int assignmentIntervalMs, int initialDelayMs) {}

package io.flotilla.broker.group.streams.topology;

import java.util.Collection;
import java.util.stream.Collectors;

/** A condition that a heartbeat's response reports while the member stays in the group. */
public record Status(Code code, String detail) {
    private static final int MAX_NAMED = 3;

    /** The conditions, with Kafka's numbers. */
    public enum Code {
        STALE_TOPOLOGY(0),
        MISSING_SOURCE_TOPICS(1),
        INCORRECTLY_PARTITIONED_TOPICS(2),
        MISSING_INTERNAL_TOPICS(3),
        SHUTDOWN_APPLICATION(4),
        ASSIGNMENT_DELAYED(5),
        /** Clients of version 0 fail on this one. */
        MISSING_CLIENT_TAGS(6);

        private final byte number;

        Code(int number) {
            this.number = (byte) number;
        }

        public byte number() {
            return number;
        }
    }

    /** Names the first few items and counts the rest, so that a detail stays short. */
    public static String summary(Collection<String> items) {
        String first = items.stream().limit(MAX_NAMED).collect(Collectors.joining(", "));
        return items.size() > MAX_NAMED ? first + " and " + (items.size() - MAX_NAMED) + " more" : first;
    }
}

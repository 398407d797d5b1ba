package io.flotilla.bench.cluster;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/** What can be measured, by the name that users give it. */
public enum SystemUnderTest {
    FLOTILLA(
            "flotilla",
            "Flotilla",
            "acknowledges once a majority has synced, so a record survives a power loss of all brokers"),
    FLOTILLA_WRITE_CACHING(
            "flotilla-write-caching",
            "Flotilla, write.caching=true",
            "acknowledges from a majority's memory, so a record survives crashes and one broker's power loss, but not a majority's"),
    FLOTILLA_OTHER("flotilla-other", "Another Flotilla", "is another version of it, with the same settings"),
    KAFKA(
            "kafka",
            "Kafka",
            "acknowledges from its in-sync replicas' memory, so a record survives crashes and one broker's power loss, but not that of all those replicas"),
    KAFKA_FSYNC(
            "kafka-fsync",
            "Kafka, log.flush.interval.messages=1",
            "acknowledges once its in-sync replicas have synced, so a record survives a power loss of all brokers"),
    BARE_DURABLE(
            "bare-durable",
            "Sockets and files alone",
            "is the floor: it only copies bytes through sockets to three files, and acknowledges once two are synced");

    private final String option;
    private final String label;
    private final String durability;

    SystemUnderTest(String option, String label, String durability) {
        this.option = option;
        this.label = label;
        this.durability = durability;
    }

    /** The name on the command line and in files. */
    public String option() {
        return option;
    }

    /** The name for readers. */
    public String label() {
        return label;
    }

    /** What its acknowledgements say, as the rest of a sentence. */
    public String durability() {
        return durability;
    }

    public boolean isFlotilla() {
        return this == FLOTILLA || this == FLOTILLA_WRITE_CACHING || this == FLOTILLA_OTHER;
    }

    public boolean isKafka() {
        return this == KAFKA || this == KAFKA_FSYNC;
    }

    /** Whether it only stands in for brokers: one process that takes records, and cannot give them back. */
    public boolean isStandIn() {
        return this == BARE_DURABLE;
    }

    /** Whether this is what others are compared with. */
    public boolean isRival() {
        return isKafka() || isStandIn() || this == FLOTILLA_OTHER;
    }

    /** Finds a system by its name; {@code instant} and {@code bare} are aliases of {@code bare-durable}. */
    public static Optional<SystemUnderTest> named(String option) {
        if (option.equals("instant") || option.equals("bare")) {
            return Optional.of(BARE_DURABLE);
        }
        return Arrays.stream(values())
                .filter(system -> system.option.equals(option))
                .findFirst();
    }

    /** All names, for messages. */
    public static String names() {
        return Arrays.stream(values()).map(SystemUnderTest::option).collect(Collectors.joining(", "));
    }
}

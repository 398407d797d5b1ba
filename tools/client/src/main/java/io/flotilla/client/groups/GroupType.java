package io.flotilla.client.groups;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The protocol by which a group's members divide their work. Prints in lower case. */
@NullMarked
public enum GroupType {
    /** A member assigns partitions, or other work such as Connect's tasks. */
    CLASSIC,
    /** The broker assigns partitions (KIP-848). */
    CONSUMER,
    /** A queue: members share partitions and acknowledge single records (KIP-932). */
    SHARE,
    /** The broker assigns the tasks of Kafka Streams (KIP-1071). */
    STREAMS;

    /** Reads the type in a ListGroups response; old brokers send none. */
    static GroupType of(String name) {
        for (GroupType type : values()) {
            if (type.name().equalsIgnoreCase(name)) {
                return type;
            }
        }
        return CLASSIC;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

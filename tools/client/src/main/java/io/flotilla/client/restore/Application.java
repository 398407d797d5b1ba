package io.flotilla.client.restore;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An application to restore, and its new names.
 *
 * @param group its consumer group, which is the {@code application.id} in Kafka Streams
 * @param outputs the new name of each topic that it writes, besides the state topics of Kafka Streams
 * @param resetPolicy its {@code auto.offset.reset}; null if the operator has not named it
 */
@NullMarked
public record Application(
        String group,
        String newGroup,
        Map<String, String> outputs,
        @Nullable ResetPolicy resetPolicy) {
    /** Where a consumer begins in a partition that has records, and for which it has no position. */
    public enum ResetPolicy {
        EARLIEST,
        LATEST
    }
}

package io.flotilla.client.tables;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.wire.message.DescribeTablesRequest;
import io.flotilla.wire.message.DescribeTablesResponse;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The state of a topic's Iceberg table. What the broker does not know is null.
 *
 * @param lagRecords stable offsets that the table lacked after its last commit
 * @param lagMs the table has every stable record that is older
 * @param gapAgeMs since the table last skipped offsets
 * @param problem why the table is delayed; null if it is not
 * @param errorRows rows whose value could not be fully decoded
 * @param errorAgeMs since the table last got such a row
 * @param upkeepProblem why its upkeep is delayed; null if it is not
 */
public record IcebergTable(
        String topic,
        String name,
        @Nullable Long lagRecords,
        @Nullable Long lagMs,
        @Nullable Long skippedOffsets,
        @Nullable Long gapAgeMs,
        @Nullable String problem,
        @Nullable Long errorRows,
        @Nullable Long errorAgeMs,
        @Nullable String upkeepProblem) {
    public static final String MODE = "iceberg.mode";

    /** Whether a topic with this value of {@link #MODE} has a table. */
    public static boolean isOn(@Nullable String mode) {
        return mode != null && !mode.strip().equals("off");
    }

    /** Asks the leader of partition 0 once. Empty if the topic has no table, or no leader answers. */
    public static Optional<IcebergTable> of(KafkaClient client, TopicDetails topic) {
        Integer leader = topic.partitions().get(0).leader();
        if (leader == null) {
            return Optional.empty();
        }
        try {
            return in(client.call(leader, new DescribeTablesRequest(topic.name()))).stream()
                    .findFirst();
        } catch (ClientException e) {
            // A release without tables closes the connection.
            return Optional.empty();
        }
    }

    /** Returns the tables that the responding broker commits to. */
    public static List<IcebergTable> in(DescribeTablesResponse response) {
        return response.tables().stream()
                .map(table -> new IcebergTable(
                        table.topic(),
                        table.table(),
                        known(table.lagRecords()),
                        known(table.lagMs()),
                        known(table.skippedOffsets()),
                        known(table.gapAgeMs()),
                        table.problem().isEmpty() ? null : table.problem(),
                        known(table.errorRows()),
                        known(table.errorAgeMs()),
                        table.upkeepProblem().isEmpty() ? null : table.upkeepProblem()))
                .toList();
    }

    private static @Nullable Long known(long number) {
        return number < 0 ? null : number;
    }

    /** Returns a text such as {@code complete as of 40 s ago}. */
    public String lag() {
        StringJoiner text = new StringJoiner(", ").setEmptyValue("lag unknown");
        if (lagRecords != null && lagRecords > 0) {
            text.add(Amounts.count(lagRecords, "offset") + " behind");
        }
        if (lagMs != null) {
            text.add("complete as of " + Amounts.duration(Duration.ofMillis(lagMs)) + " ago");
        }
        return text.toString();
    }

    /** Describes the table's error rows in a clause; null if it has none. */
    public @Nullable String errors() {
        return errorRows == null || errorAgeMs == null
                ? null
                : "%s could not be fully decoded, most recently %s ago; the column _error says why"
                        .formatted(Amounts.count(errorRows, "record"), Amounts.duration(Duration.ofMillis(errorAgeMs)));
    }

    /** Describes the table's gaps in a clause; null if it has none. */
    public @Nullable String gap() {
        return skippedOffsets == null || gapAgeMs == null
                ? null
                : "the topic deleted %s before the table got them, most recently %s ago"
                        .formatted(
                                Amounts.count(skippedOffsets, "offset"), Amounts.duration(Duration.ofMillis(gapAgeMs)));
    }
}

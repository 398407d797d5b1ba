package io.flotilla.cli.records;

import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import io.flotilla.client.admin.TimeRetention;
import io.flotilla.client.records.KeyPlacement;
import io.flotilla.client.records.NewRecord;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a record that would expire at once, and a tombstone whose key seems to lack its type. Warns once each of another key that is
 * unlike the topic's, and of a partitioner that is. For one thread.
 */
@NullMarked
final class TopicCheck {
    private final KeyPlacement placement;
    private final RecordInput input;
    private final Supplier<TimeRetention> readRetention;
    private final Consumer<String> warnings;
    private @Nullable TimeRetention retention;
    private boolean warnedOfType;
    private boolean checkedPartitioner;

    TopicCheck(
            KeyPlacement placement,
            RecordInput input,
            Supplier<TimeRetention> readRetention,
            Consumer<String> warnings) {
        this.placement = placement;
        this.input = input;
        this.readRetention = readRetention;
        this.warnings = warnings;
    }

    /**
     * Takes a record before the producer does.
     *
     * @throws CommandException naming the line
     */
    void check(NewRecord record, long line) {
        Long timestamp = record.timestamp();
        if (timestamp != null && !input.keepsExpired()) {
            checkAge(timestamp, line);
        }
        byte[] key = record.key();
        if (key == null) {
            return;
        }
        checkType(key, record.value() == null, line);
        if (!checkedPartitioner) {
            checkedPartitioner = true;
            placement.warning(record, "use --partitioner").ifPresent(warnings);
        }
    }

    private void checkType(byte[] key, boolean tombstone, long line) {
        boolean mustFit = tombstone && input.deletesUntypedKeys();
        if (warnedOfType && !mustFit) {
            return;
        }
        Optional<String> mismatch = placement
                .sample()
                .typeWarning(key, input.keyType(), tombstone, "use --key-type")
                .map(Escapes::line);
        if (mismatch.isPresent() && mustFit) {
            throw new CommandException(
                    "line " + line + ": " + mismatch.get() + ". To write it as it is, use --key-type string");
        }
        mismatch.ifPresent(warnings);
        warnedOfType |= mismatch.isPresent();
    }

    private void checkAge(long timestamp, long line) {
        if (retention == null) {
            retention = readRetention.get();
        }
        if (retention.hasExpired(timestamp, System.currentTimeMillis())) {
            throw new CommandException(
                    ("the timestamp of line %d, %s, is %s. Raise the topic's retention.ms, add --keep-expired, or give the"
                                    + " records the present time with `jq -c 'del(.timestamp)'`")
                            .formatted(line, Instant.ofEpochMilli(timestamp), retention.consequence()));
        }
    }
}

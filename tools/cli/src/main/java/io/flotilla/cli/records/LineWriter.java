package io.flotilla.cli.records;

import io.flotilla.cli.options.CommandException;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Producer;
import io.flotilla.wire.text.Amounts;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes the lines of an input to a producer, and says which are missing if that fails or a signal ends it. For one thread. */
@NullMarked
final class LineWriter {
    private static final int PROGRESS_LINES = 4_096;

    /** About how long a signal takes to start the shutdown hooks. */
    private static final long SIGNAL_MS = 100;

    private final LineReader lines;
    private final Producer producer;
    private final Interruption interruption;

    /** The last line that the producer took, or that was skipped. */
    private long taken;

    /** Turns input into records. */
    interface Parser {
        /** Returns the text of the record that starts with this line, reading further lines if it spans several. */
        byte[] complete(byte[] line) throws IOException;

        /** Returns none for text that is skipped, and several for a tombstone whose key is in several partitions. */
        List<NewRecord> records(byte[] text, long line);
    }

    LineWriter(LineReader lines, Producer producer, Interruption interruption) {
        this.lines = lines;
        this.producer = producer;
        this.interruption = interruption;
    }

    /**
     * Writes until the input ends or a signal arrives.
     *
     * @param first the complete text of the first record; null if the input is empty
     */
    void write(byte @Nullable [] first, Parser parser) {
        // Whoever types wants each line sent; whoever pipes wants full batches.
        lines.beforeWaiting(() -> {
            producer.flushUntil(lines::hasInput);
            publishProgress();
        });
        try {
            try {
                addAll(first, parser);
            } finally {
                // Also the lines before a bad one.
                producer.flush();
            }
        } catch (IOException e) {
            throw failure(unreadable(e));
        } catch (ClientException | CommandException e) {
            throw failure(e);
        } finally {
            publishProgress();
        }
    }

    static CommandException unreadable(IOException e) {
        return new CommandException("reading the standard input: " + e.getMessage());
    }

    private void addAll(byte @Nullable [] first, Parser parser) throws IOException {
        byte[] text = first;
        for (long count = 1; text != null; count++) {
            if (lines.isUnterminated() && count > 1) {
                // Ctrl-C also ends the program that writes the input, which may cut its last line short.
                KafkaClient.pause(SIGNAL_MS);
            }
            List<NewRecord> records = parser.records(text, taken + 1);
            if (!interruption.take(lines.count())) {
                return;
            }
            for (NewRecord record : records) {
                producer.add(record, taken + 1);
            }
            taken = lines.count();
            if (count % PROGRESS_LINES == 0) {
                publishProgress();
            }
            byte[] line = lines.next();
            text = line == null ? null : parser.complete(line);
        }
    }

    private void publishProgress() {
        interruption.settled(firstMissing() - 1, producer.acknowledged());
    }

    private long firstMissing() {
        return producer.firstUnacknowledged().orElse(taken + 1);
    }

    private CommandException failure(RuntimeException cause) {
        long[] unwritten = producer.unwritten();
        return new CommandException("%s%n%d of the %s read so far were written%n%s%s"
                .formatted(
                        cause.getMessage(),
                        producer.acknowledged(),
                        Amounts.count(lines.count(), "line"),
                        MissingLines.describe(unwritten, producer.inDoubt(), taken),
                        MissingLines.advice(firstMissing(), taken + 1 - firstMissing() > unwritten.length)));
    }
}

package io.flotilla.cli.records;

import io.flotilla.cli.options.CommandException;
import io.flotilla.client.ClientException;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Producer;
import io.flotilla.wire.text.Amounts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes each file, or else the standard input, as one record. It holds one file at a time. For one thread. */
@NullMarked
final class WholeFiles {
    private final List<Path> files;
    private final Function<byte[], @Nullable NewRecord> parser;
    private final @Nullable NewRecord first;

    /**
     * Checks that all files are there, and parses the first, so that such a mistake writes nothing.
     *
     * @param parser returns null for input that is skipped
     */
    WholeFiles(List<Path> files, InputStream stdin, Function<byte[], @Nullable NewRecord> parser) throws IOException {
        this.files = files;
        this.parser = parser;
        for (Path file : files) {
            if (!Files.isReadable(file) || Files.isDirectory(file)) {
                throw new CommandException(file + " is not a readable file; nothing was written");
            }
        }
        this.first = files.isEmpty() ? parser.apply(readAll(stdin)) : read(files.get(0));
    }

    /** Waits for each record before it sends the next, so that a failure leaves no gap. */
    void write(Producer producer, Function<NewRecord, List<NewRecord>> placer) {
        for (int i = 0; i < Math.max(1, files.size()); i++) {
            try {
                NewRecord record = i == 0 ? first : read(files.get(i));
                if (record != null) {
                    for (NewRecord placed : placer.apply(record)) {
                        producer.add(placed, i + 1);
                    }
                    producer.flush();
                }
            } catch (ClientException | CommandException e) {
                throw new CommandException(e.getMessage() + progress(i, producer.inDoubt().length > 0));
            }
        }
    }

    private String progress(int failed, boolean inDoubt) {
        String doubt = inDoubt ? "\nthe last record was sent without an answer, so it may be written" : "";
        return files.isEmpty()
                ? doubt
                : "\nstopped at %s, after writing %d of %s%s"
                        .formatted(files.get(failed), failed, Amounts.count(files.size(), "file"), doubt);
    }

    private @Nullable NewRecord read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return parser.apply(readAll(in));
        } catch (IOException | CommandException e) {
            throw new CommandException(file + ": " + e.getMessage());
        }
    }

    private static byte[] readAll(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(LineReader.MAX_LINE_BYTES + 1);
        if (bytes.length > LineReader.MAX_LINE_BYTES) {
            throw new IOException("it is longer than " + LineReader.MAX_LINE_BYTES + " bytes");
        }
        return bytes;
    }
}

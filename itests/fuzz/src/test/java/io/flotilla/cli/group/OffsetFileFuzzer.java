package io.flotilla.cli.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.cli.options.CommandException;
import io.flotilla.fuzz.Fuzz;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A file of offsets is refused with {@link CommandException}, or has no negative number. Any text survives as a quoted cell. */
public final class OffsetFileFuzzer {
    private static final Path FILE = Path.of("offsets.csv");

    private OffsetFileFuzzer() {}

    public static List<byte[]> seeds() {
        return List.of(
                "orders,0,17\norders,1,4711\n".getBytes(UTF_8),
                "\uFEFFsep=;\r\nTitle\r\nOffset;Group;Topic;Partition\r\n1.234,0;\"g\";orders;0\r\n".getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        String text = new String(input, UTF_8);
        Fuzz.check(Cells.split(Cells.quoted(text) + ",0", ',').equals(List.of(text, "0")), "a cell changes");
        try {
            OffsetFile.read(Files.write(FILE, input))
                    .offsets("g")
                    .forEach((partition, offset) ->
                            Fuzz.check(partition.partition() >= 0 && offset >= 0, "a number is negative"));
        } catch (CommandException expected) {
            Fuzz.check(expected.getMessage().startsWith(FILE.toString()), "the error does not name the file");
        }
    }
}

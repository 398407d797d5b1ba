package io.flotilla.cli.group;

import io.flotilla.broker.config.read.TextLines;
import io.flotilla.broker.config.read.UnreadableFileException;
import io.flotilla.cli.options.CommandException;
import io.flotilla.client.TopicPartition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Offsets in the CSV of Kafka's {@code --reset-offsets --export}. A spreadsheet may have changed its encoding, delimiter and number
 * format, and added empty rows or a header. A header allows titles above it, further columns and any order.
 */
@NullMarked
final class OffsetFile {
    private static final String FORMAT = "each line must be TOPIC,PARTITION,OFFSET or GROUP,TOPIC,PARTITION,OFFSET";
    private static final String NEW_OFFSET = "newoffset";
    private static final int MAX_BYTES = 64 << 20;

    /** The comma comes last, because it may also group digits. */
    private static final List<Character> DELIMITERS = List.of('\t', ';', '|', ',');

    /** The key of the offsets in a file without groups. No group has this id. */
    private static final String ANY_GROUP = "";

    private final String name;
    private final Map<String, SortedMap<TopicPartition, Long>> byGroup = new LinkedHashMap<>();

    /** One line. The group is null in a file for one group. */
    record Row(@Nullable String group, TopicPartition partition, long offset) {
        String csv() {
            return (group == null ? "" : Cells.quoted(group) + ",") + partition.topic() + "," + partition.partition()
                    + "," + offset;
        }
    }

    /** The index of each column; the group's is -1 if there is none. */
    private record Layout(char delimiter, boolean hasHeader, int group, int topic, int partition, int offset) {
        /** Throws {@link IllegalArgumentException} for a header in which two columns could hold the offsets. */
        static Optional<Layout> ofHeader(String line, char delimiter) {
            List<String> names = Cells.split(line.toLowerCase(Locale.ROOT), delimiter).stream()
                    .map(name -> name.replaceAll("\\P{Alnum}", "")
                            .replaceFirst("^consumer|(id|name)$", "")
                            .replaceFirst("^(targetoffset|offsetnew)$", NEW_OFFSET))
                    .toList();
            // A dry run prints the group's current offset beside the new one.
            String offset = names.contains(NEW_OFFSET) ? NEW_OFFSET : "offset";
            if (!names.containsAll(List.of("topic", "partition", offset))) {
                return Optional.empty();
            }
            if (names.indexOf(offset) != names.lastIndexOf(offset)) {
                throw new IllegalArgumentException("two columns have offsets; name only the one to seek to NEW OFFSET");
            }
            return Optional.of(new Layout(
                    delimiter,
                    true,
                    names.indexOf("group"),
                    names.indexOf("topic"),
                    names.indexOf("partition"),
                    names.indexOf(offset)));
        }

        static Optional<Layout> ofRow(String line, char delimiter) {
            List<String> cells = Cells.split(line, delimiter);
            int[] used = IntStream.range(0, cells.size())
                    .filter(i -> !cells.get(i).isEmpty())
                    .toArray();
            int count = used.length;
            return (count == 3 || count == 4)
                            && Character.isDigit(cells.get(used[count - 2]).charAt(0))
                    ? Optional.of(new Layout(
                            delimiter,
                            false,
                            count == 4 ? used[0] : -1,
                            used[count - 3],
                            used[count - 2],
                            used[count - 1]))
                    : Optional.empty();
        }

        Row read(String line) {
            List<String> cells = Cells.split(line, delimiter);
            if (!hasHeader && cells.stream().filter(cell -> !cell.isEmpty()).count() > (group < 0 ? 3 : 4)) {
                throw new IllegalArgumentException("the line has more cells than the first; " + FORMAT);
            }
            String id = group < 0 ? null : cell(cells, group, "group");
            String name = cell(cells, topic, "topic").strip();
            int number = (int) Cells.number("partition", cell(cells, partition, "partition"), Integer.MAX_VALUE);
            return new Row(
                    id,
                    new TopicPartition(name, number),
                    Cells.number("offset", cell(cells, offset, "offset"), Long.MAX_VALUE));
        }

        private static String cell(List<String> cells, int index, String column) {
            if (index >= cells.size() || cells.get(index).isEmpty()) {
                throw new IllegalArgumentException("the " + column + " is missing; " + FORMAT);
            }
            return cells.get(index);
        }
    }

    private OffsetFile(String name) {
        this.name = name;
    }

    /** Throws a {@link CommandException} that names the line, unless the whole file is clear. */
    static OffsetFile read(Path path) {
        OffsetFile file = new OffsetFile(path.toString());
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new CommandException(path + ": the file is larger than 64 MiB; " + FORMAT);
            }
            file.parse(TextLines.decode(bytes, file.name));
        } catch (IOException e) {
            throw new CommandException(path + ": does not exist or is not a readable file");
        } catch (UnreadableFileException e) {
            throw new CommandException(e.getMessage() + ", in the format CSV");
        }
        if (file.byGroup.isEmpty()) {
            throw new CommandException(path + ": the file has no offsets; " + FORMAT);
        }
        return file;
    }

    private void parse(List<String> lines) {
        Layout layout = null;
        // Until the first row: only a header excuses the lines above it.
        int firstTitle = -1;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.matches("[\\h,;|\"]*|\"?sep=.\"?")) {
                continue;
            }
            Optional<Layout> header = header(line, i);
            if (header.isPresent()) {
                layout = header.get();
                firstTitle = -1;
                continue;
            }
            if (layout == null) {
                layout = DELIMITERS.stream()
                        .flatMap(each -> Layout.ofRow(line, each).stream())
                        .findFirst()
                        .orElse(null);
            }
            if (layout == null) {
                firstTitle = firstTitle < 0 ? i : firstTitle;
            } else if (firstTitle < 0) {
                add(layout, line, i);
            }
        }
        if (firstTitle >= 0) {
            throw failure(
                    firstTitle,
                    "'%.60s' is neither an offset nor above a header; %s".formatted(lines.get(firstTitle), FORMAT));
        }
    }

    private Optional<Layout> header(String line, int index) {
        try {
            return DELIMITERS.stream()
                    .flatMap(each -> Layout.ofHeader(line, each).stream())
                    .findFirst();
        } catch (IllegalArgumentException e) {
            throw failure(index, String.valueOf(e.getMessage()));
        }
    }

    private void add(Layout layout, String line, int index) {
        Row row;
        try {
            row = layout.read(line);
        } catch (IllegalArgumentException e) {
            throw failure(index, String.valueOf(e.getMessage()));
        }
        Long earlier = byGroup.computeIfAbsent(row.group() == null ? ANY_GROUP : row.group(), id -> new TreeMap<>())
                .put(row.partition(), row.offset());
        if (earlier != null && earlier != row.offset()) {
            throw failure(
                    index,
                    row.partition() + " has the offsets " + earlier + " and " + row.offset() + "; keep one line");
        }
        if (byGroup.size() > 1 && byGroup.containsKey(ANY_GROUP)) {
            throw failure(index, "some lines name a group and others do not; keep them in separate files");
        }
    }

    private CommandException failure(int index, String problem) {
        return new CommandException(name + ":" + (index + 1) + ": " + problem);
    }

    /** The groups that the file names, in its order. Fails if it names none. */
    List<String> groups() {
        if (byGroup.containsKey(ANY_GROUP)) {
            throw new CommandException(name + " names no group; give its id as an argument");
        }
        return List.copyOf(byGroup.keySet());
    }

    /** The offsets for a group. Fails if the file names only others. */
    SortedMap<TopicPartition, Long> offsets(String group) {
        SortedMap<TopicPartition, Long> offsets = byGroup.getOrDefault(group, byGroup.get(ANY_GROUP));
        if (offsets == null) {
            throw new CommandException(
                    name + " has no offsets of group " + group + "; its first group is " + groups().get(0));
        }
        return new TreeMap<>(offsets);
    }
}

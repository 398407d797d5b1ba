package io.flotilla.broker.config.read;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a Java properties file and remembers the line of each entry, which {@link Properties} does not. What a line means
 * is left to {@code Properties}.
 */
public final class PropertyFile {
    /** A name and what separates it from its value. */
    private static final Pattern NAME = Pattern.compile("^(?:\\\\.|[^\\s=:\\\\])*+\\s*[=:]?");

    /** That of UTF-8, read as Latin-1. Files that were joined have several. */
    private static final Pattern BYTE_ORDER_MARKS = Pattern.compile("^(?:\\s*\\xef\\xbb\\xbf)++");

    /** The names that only librdkafka has, and whose values it reads in UTF-8 without escapes. */
    private static final Pattern LIBRDKAFKA_UTF_8 =
            Pattern.compile("\\s*(sasl\\.(username|password)|ssl\\.(ca|certificate|key)\\.location)\\s*=");

    /** A character of UTF-8 beyond ASCII, read as Latin-1. */
    private static final Pattern UTF_8_SEQUENCE =
            Pattern.compile("[\\xc2-\\xdf][\\x80-\\xbf]|[\\xe0-\\xf4][\\x80-\\xbf]{2}");

    private PropertyFile() {}

    /**
     * One line {@code name=value}.
     *
     * @param typed the value with its escapes, as it was typed
     * @param origin where it was written, for messages: {@code server.properties:12}
     * @param unresolved the value with its references, which may be shown in its place; null unless {@link ConfigProviders} resolved it
     */
    public record Entry(String name, String value, String typed, String origin, boolean inFile, String unresolved) {
        public Entry(String name, String value, String typed, String origin, boolean inFile) {
            this(name, value, typed, origin, inFile, null);
        }

        /** An entry without escapes, as from the command line. */
        public static Entry literal(String name, String value, String origin) {
            return new Entry(name, value, value, origin, false);
        }

        /** Returns an entry without escapes that takes the place of this one. */
        public Entry translated(String newName, String newValue) {
            return new Entry(newName, newValue, unresolved == null ? newValue : typed, origin, false, unresolved);
        }

        /** Returns a message with this entry's references in place of the value that they gave it. */
        public String redact(String message) {
            if (unresolved == null || value.isBlank()) {
                return message;
            }
            String quoted = "(?i)(?<![\\w.])" + Pattern.quote(value.strip()) + "(?!\\w)";
            return message.replaceAll(quoted, Matcher.quoteReplacement(unresolved));
        }
    }

    /** Returns the entries of a broker's file in order, doubles included. Throws {@link UnreadableFileException}. */
    public static List<Entry> read(Path file) throws IOException {
        return parse(Files.readAllBytes(file), file.toString());
    }

    /** Like {@link #read}, for the file's content. */
    public static List<Entry> parse(byte[] bytes, String file) {
        return parse(withoutUtf8(TextLines.latin1(bytes, file), file), file);
    }

    /**
     * Drops byte order marks and invisible ends, and refuses UTF-8 outside comments. Kafka reads Latin-1, and so would take such a
     * password or directory for another one than its author meant.
     */
    private static List<String> withoutUtf8(List<String> lines, String file) {
        List<String> checked = new ArrayList<>();
        boolean continued = false;
        for (String raw : lines) {
            String unmarked = BYTE_ORDER_MARKS.matcher(raw).replaceFirst("");
            if (!continued && LIBRDKAFKA_UTF_8.matcher(unmarked).lookingAt()) {
                checked.add(unmarked);
                continue;
            }
            String line = TextLines.trim(unmarked);
            boolean isComment = !continued && comment(line);
            if (!isComment && UTF_8_SEQUENCE.matcher(unmarked).find()) {
                throw new UnreadableFileException(file + ":" + (checked.size() + 1)
                        + ": the line has a character in UTF-8, perhaps an invisible one, but properties files are read as Latin-1;"
                        + " remove it, or write it as an escape, such as \\u00fc for U+00FC");
            }
            continued = !isComment && continues(line);
            checked.add(line);
        }
        return checked;
    }

    /**
     * Reads a Kafka client's file as Kafka's tools do, so that a password keeps its meaning: in Latin-1, and the last entry of a name
     * wins. A file whose byte order mark declares UTF-8 is checked as a broker's is, except for librdkafka's own names. Throws {@link UnreadableFileException}.
     */
    public static Map<String, Entry> readClient(Path file) throws IOException {
        List<String> lines = TextLines.latin1(Files.readAllBytes(file), file.toString());
        if (!lines.isEmpty() && BYTE_ORDER_MARKS.matcher(lines.get(0)).find()) {
            lines = withoutUtf8(lines, file.toString());
        }
        Map<String, Entry> entries = new LinkedHashMap<>();
        parse(lines, file.toString()).forEach(entry -> entries.put(entry.name(), entry));
        return entries;
    }

    /** Returns the first bytes of a file that a properties file names. */
    static byte[] readAtMost(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(maxBytes);
        }
    }

    /** Returns the path of a file that a properties file names: in the working directory, or else beside the properties file. */
    public static String locate(Path file, String name) {
        try {
            Path beside = file.resolveSibling(name);
            return Files.exists(beside) && !Files.exists(Path.of(name)) ? beside.toString() : name;
        } catch (InvalidPathException e) {
            return name;
        }
    }

    /** Whether a value is the path of a folder. */
    public static boolean isFolder(String value) {
        try {
            return Files.isDirectory(Path.of(value));
        } catch (InvalidPathException e) {
            return false;
        }
    }

    public static List<Entry> parse(List<String> lines, String file) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            int first = i;
            StringBuilder logical = new StringBuilder(lines.get(i));
            while (!comment(lines.get(first)) && continues(lines.get(i)) && i + 1 < lines.size()) {
                logical.append('\n').append(lines.get(++i));
            }
            String origin = file + ":" + (first + 1);
            Properties properties = load(logical.toString(), origin);
            for (String name : properties.stringPropertyNames()) {
                String typed = NAME.matcher(
                                logical.toString().replace("\\\n", " ").stripLeading())
                        .replaceFirst("");
                entries.add(new Entry(name, properties.getProperty(name), typed, origin, true));
            }
        }
        return entries;
    }

    private static Properties load(String logicalLine, String origin) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(logicalLine));
        } catch (IOException | IllegalArgumentException e) {
            throw new UnreadableFileException(origin + ": " + e.getMessage());
        }
        return properties;
    }

    private static boolean comment(String line) {
        String text = line.stripLeading();
        return text.startsWith("#") || text.startsWith("!");
    }

    /** A line goes on in the next when it ends in an odd number of backslashes. */
    private static boolean continues(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }
}

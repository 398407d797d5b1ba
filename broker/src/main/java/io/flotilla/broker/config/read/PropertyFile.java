package io.flotilla.broker.config.read;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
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

    private static final Pattern BYTE_ORDER_MARK = Pattern.compile("\\xef\\xbb\\xbf|\\xff\\xfe|\\xfe\\xff");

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

    /** The entries in the order of the file, doubles included. */
    public static List<Entry> read(Path file) throws IOException {
        return parse(TextLines.decode(Files.readAllBytes(file), file.toString()), file.toString());
    }

    /**
     * Reads a Kafka client's file as Kafka's tools do, so that a password keeps its meaning: in Latin-1, and the last entry of a name
     * wins. A byte order mark selects another encoding.
     */
    public static Map<String, Entry> readClient(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        String latin1 = new String(bytes, StandardCharsets.ISO_8859_1);
        List<String> lines = BYTE_ORDER_MARK.matcher(latin1).lookingAt() || latin1.contains("\0")
                ? TextLines.decode(bytes, file.toString())
                : latin1.lines().toList();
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

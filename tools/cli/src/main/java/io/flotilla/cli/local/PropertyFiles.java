package io.flotilla.cli.local;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Writes properties files that may hold secrets. */
@NullMarked
public final class PropertyFiles {
    /** The backslash, and the characters that a broker would take for a typing mistake. */
    private static final String SPECIAL_TO_BROKERS = "\\#;!$%\"";

    private PropertyFiles() {}

    /** Returns a client's file: one ASCII line for each entry, in the map's order. */
    public static String ofClient(Map<String, String> properties) {
        return lines(properties, "\\");
    }

    private static String lines(Map<String, String> properties, String special) {
        return properties.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + escaped(entry.getValue(), special) + "\n")
                .collect(Collectors.joining());
    }

    /** Reads a properties file in Latin-1, as brokers and clients do. {@link #rewrite} keeps these bytes, whatever a comment's encoding. */
    static String read(Path file) throws IOException {
        return Files.readString(file, ISO_8859_1);
    }

    /** Writes a text from {@link #read}, {@link #with} these entries, to a private file. */
    static void rewrite(Path file, String text, Map<String, String> properties) throws IOException {
        writePrivate(file, with(text, properties), ISO_8859_1);
    }

    /** Returns the text of a broker's file with these entries at its end, instead of earlier ones of the same names. */
    static String with(String text, Map<String, String> properties) {
        String rest = text.endsWith("\n") ? text : text + "\n";
        for (String name : properties.keySet()) {
            // An entry continues after a backslash at the end of a line.
            rest = rest.replaceAll(
                    "(?dm)^[ \\t]*" + Pattern.quote(name) + "(?=[\\s=:])(?:[^\\\\\\n]++|\\\\\\r?[\\s\\S])*+\\n", "");
        }
        return rest + lines(properties, SPECIAL_TO_BROKERS);
    }

    /** Creates or replaces a file that only its owner can read, at every moment. */
    public static void writePrivate(Path file, String text) throws IOException {
        writePrivate(file, text, UTF_8);
    }

    private static void writePrivate(Path file, String text, Charset charset) throws IOException {
        Path temporary = Files.createTempFile(file.toAbsolutePath().getParent(), ".flotilla", ".tmp");
        try {
            Files.writeString(temporary, text, charset);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static String escaped(String value, String special) {
        StringBuilder out = new StringBuilder();
        value.chars().forEach(c -> {
            if (c < ' ' || c > '~') {
                out.append("\\u%04x".formatted(c));
            } else {
                out.append(special.indexOf(c) < 0 ? "" : "\\").append((char) c);
            }
        });
        return out.toString();
    }
}

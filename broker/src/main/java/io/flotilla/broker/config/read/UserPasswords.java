package io.flotilla.broker.config.read;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Parses the first users of a cluster. Every error is an {@link IllegalArgumentException} that quotes nothing of the text. */
@NullMarked
public final class UserPasswords {
    /** The longest name of a SCRAM user, in characters. */
    public static final int MAX_NAME_LENGTH = 255;

    private UserPasswords() {}

    /** Parses {@code name=password} pairs that commas or line breaks separate. */
    public static Map<String, Secret> ofProperty(String text) {
        return parse(List.of(text.split("[,\\n]", -1)), "entry");
    }

    /** Parses a file with one {@code name=password} a line; lines that start with # are comments. */
    public static Map<String, Secret> ofFile(byte[] bytes, String fileName) {
        return parse(TextLines.decode(bytes, fileName), "line");
    }

    private static Map<String, Secret> parse(List<String> entries, String unit) {
        Map<String, Secret> users = new LinkedHashMap<>();
        for (int i = 0; i < entries.size(); i++) {
            String entry = entries.get(i).strip();
            if (entry.isEmpty() || (unit.equals("line") && entry.startsWith("#"))) {
                continue;
            }
            String[] sides = entry.split("=", 2);
            String name = sides[0].strip();
            if (sides.length < 2 || name.isEmpty() || name.length() > MAX_NAME_LENGTH || sides[1].isBlank()) {
                throw new IllegalArgumentException(unit + " " + (i + 1)
                        + " must be name=password, with a name of at most " + MAX_NAME_LENGTH + " characters");
            }
            if (users.put(name, new Secret(sides[1].strip())) != null) {
                throw new IllegalArgumentException(unit + " " + (i + 1) + " repeats a user");
            }
        }
        if (users.isEmpty()) {
            throw new IllegalArgumentException("names no user; write name=password");
        }
        return Collections.unmodifiableMap(users);
    }
}

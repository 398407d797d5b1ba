package io.flotilla.broker.config;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.RemoteStorageProperties;
import io.flotilla.broker.config.read.PropertyFile.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Finds what means something in a shell, YAML or an INI file but is plain text in a properties file. Taken literally, it would put the
 * data into a directory named {@code ~} or {@code "data"}. The checks see the value as it was typed, so a backslash before a character
 * keeps that character.
 */
@NullMarked
final class TypingMistakes {
    private static final List<Mistake> IN_ANY_VALUE = List.of(
            new Mistake(
                    "(^|(?<!\\\\)\\s)(#|;|!|//\\s)|(?<!\\\\)\\s//",
                    "a comment after a value is part of the value; move the comment to a line of its own"),
            new Mistake(
                    "(^|,)\\s*[\"'`\\u2018\\u201c\\u201e]|(?<!\\\\)[\"\\u201d]$",
                    "quotation marks are part of the value; remove them"),
            new Mistake(
                    "[\\u00a0\\u200b\\ufeff]",
                    "the value contains a no-break space or an invisible character; retype it"),
            new Mistake(
                    "(?<!\\\\)\\$[{(A-Z]|(?<!\\\\)%[A-Z][A-Za-z_]+%",
                    "variables are not expanded; write the value itself"));

    private static final List<Mistake> IN_PATHS = List.of(
            new Mistake("(^|,)\\s*~", "~ is not expanded to the home directory; write the full path"),
            new Mistake("(?<!\\\\);", "directories are separated by commas, and no semicolon ends the line"));

    /** The last backslash of an odd number, before something that needs no escape. */
    private static final Mistake LOST_BACKSLASH = new Mistake(
            "(?<!\\\\)(\\\\\\\\)*\\\\(?!u\\p{XDigit}{4})[\\w.]",
            "a single backslash is dropped from a properties file; write / or \\\\");

    private static final Mistake SEVERAL_DIRECTORIES = new Mistake(
            "(?<!\\\\),", "the comma is part of one directory's name; list several directories in log.dirs");

    private TypingMistakes() {}

    private record Mistake(Pattern pattern, String cause) {
        Mistake(String regex, String cause) {
            this(Pattern.compile(regex), cause);
        }

        boolean isIn(Entry entry) {
            return pattern.matcher(entry.typed().strip()).find();
        }
    }

    /** Returns the cause and the fix of the first mistake in an entry's value. */
    static Optional<String> find(Entry entry) {
        List<Mistake> mistakes = new ArrayList<>(IN_ANY_VALUE);
        boolean oneDirectory = entry.name().equals(BrokerProperties.LOG_DIR.name());
        if (oneDirectory || entry.name().equals(BrokerProperties.LOG_DIRS.name())) {
            mistakes.addAll(IN_PATHS);
            if (entry.inFile()) {
                mistakes.add(LOST_BACKSLASH);
            }
        }
        if (oneDirectory) {
            mistakes.add(SEVERAL_DIRECTORIES);
        }
        return mistakes.stream()
                .filter(mistake -> mistake.isIn(entry))
                .findFirst()
                .map(mistake -> RemoteStorageProperties.mayHoldCredentials(entry.name())
                        ? mistake.cause()
                        : "'" + entry.typed().strip() + "': " + mistake.cause());
    }
}

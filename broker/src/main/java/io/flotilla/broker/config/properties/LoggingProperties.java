package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.ValueType;
import org.jspecify.annotations.NullMarked;

/** The properties of the broker's own log, which {@code flotilla start} applies to its process. */
@NullMarked
public final class LoggingProperties {
    public static final String JSON = "json";

    private static final String PATHS = "a path without percent signs and parentheses";

    static final Section SECTION = new Section();

    public static final Property<String> FORMAT = SECTION.oneOf("logging.format", "text", JSON)
            .byDefault("text")
            .doc("The format of the broker's own log: lines for people, or one JSON object per line.");

    public static final Property<String> FILE = SECTION.parsed(
                    "logging.file", ValueType.STRING, PATHS, LoggingProperties::checkPath)
            .emptyIsUnset()
            .doc("The file for the broker's own log. Unset: standard error.");

    public static final Property<Long> FILE_MAX_BYTES = SECTION.longInteger("logging.file.max.bytes")
            .range(1024, Long.MAX_VALUE)
            .byDefault("67108864")
            .doc("The size at which `logging.file` rotates, in bytes.");

    public static final Property<Integer> FILE_BACKUPS = SECTION.integer("logging.file.backups")
            .range(1, 20)
            .byDefault("9")
            .doc("Rotated log files to keep. The newest ends in `.1`.");

    private LoggingProperties() {}

    /** Logback would read these characters as part of its pattern for rotated files. */
    private static String checkPath(String path) {
        if (path.matches(".*[%()].*")) {
            throw new IllegalArgumentException("must be " + PATHS);
        }
        return path;
    }
}

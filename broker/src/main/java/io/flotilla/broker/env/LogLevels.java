package io.flotilla.broker.env;

import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The log levels of this process. SLF4J cannot change them, so this needs Logback, which the distribution brings.
 * Levels have Kafka's names, from TRACE to FATAL. Implementations are thread-safe.
 */
@NullMarked
public interface LogLevels {
    String ROOT = "root";

    /** Empty in a program that embeds a broker and logs through another back end. */
    static Optional<LogLevels> find() {
        // By name, because such a program may lack Logback's classes.
        boolean isLogback =
                LoggerFactory.getILoggerFactory().getClass().getName().equals("ch.qos.logback.classic.LoggerContext");
        return isLogback ? Optional.of(new LogbackLevels()) : Optional.empty();
    }

    /** Returns every logger's effective level, by the logger's name. */
    SortedMap<String, String> all();

    /**
     * Sets an existing logger's level until the process ends.
     *
     * @param level null makes a logger other than {@link #ROOT} inherit its level
     */
    void set(String logger, @Nullable String level);
}

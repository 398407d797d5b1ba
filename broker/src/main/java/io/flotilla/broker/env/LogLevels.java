package io.flotilla.broker.env;

import java.util.Optional;
import java.util.ServiceLoader;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The log levels of this process. SLF4J cannot change them, so whoever brings the logging backend provides this as a service.
 * Levels have Kafka's names, from TRACE to FATAL. Implementations are thread-safe.
 */
@NullMarked
public interface LogLevels {
    String ROOT = "root";

    /** Returns the service on the class path, if there is one. */
    static Optional<LogLevels> find() {
        return ServiceLoader.load(LogLevels.class, LogLevels.class.getClassLoader())
                .findFirst();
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

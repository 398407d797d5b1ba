package io.flotilla.broker.env;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Reads and sets the levels of Logback's loggers. Logback has no FATAL and logs nothing above ERROR, so FATAL is its OFF. */
@NullMarked
final class LogbackLevels implements LogLevels {
    private static final String FATAL = "FATAL";

    @Override
    public SortedMap<String, String> all() {
        SortedMap<String, String> levels = new TreeMap<>();
        for (Logger logger : ((LoggerContext) LoggerFactory.getILoggerFactory()).getLoggerList()) {
            Level level = logger.getEffectiveLevel();
            levels.put(
                    logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName(),
                    level.equals(Level.OFF) ? FATAL : level.toString());
        }
        return levels;
    }

    @Override
    public void set(String logger, @Nullable String level) {
        Logger found = (Logger) LoggerFactory.getLogger(logger.equals(ROOT) ? Logger.ROOT_LOGGER_NAME : logger);
        found.setLevel(FATAL.equals(level) ? Level.OFF : Level.toLevel(level, null));
    }
}

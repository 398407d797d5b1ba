package io.flotilla.broker;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Takes what a class logs, or a package, which is not printed meanwhile. */
public final class LoggedLines implements AutoCloseable {
    private final Logger logger;
    private final Level before;
    private final ListAppender<ILoggingEvent> taken = new ListAppender<>();

    /** Begins to take what a class logs. */
    public LoggedLines(Class<?> of) {
        this(of.getName());
    }

    /** Begins to take what all classes of a package log. */
    public LoggedLines(Package of) {
        this(of.getName());
    }

    /** Begins to take what the logger of this name logs. */
    public LoggedLines(String name) {
        logger = (Logger) LoggerFactory.getLogger(name);
        before = logger.getLevel();
        logger.setLevel(Level.INFO);
        taken.start();
        logger.addAppender(taken);
        logger.setAdditive(false);
    }

    /** The lines so far, without time and level. */
    public List<String> lines() {
        synchronized (taken) {
            return taken.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        }
    }

    @Override
    public void close() {
        logger.setLevel(before);
        logger.setAdditive(true);
        logger.detachAppender(taken);
    }
}

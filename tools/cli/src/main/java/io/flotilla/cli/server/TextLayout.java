package io.flotilla.cli.server;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.core.LayoutBase;
import io.flotilla.cli.output.Escapes;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import org.jspecify.annotations.NullMarked;

/**
 * The log as text: a line for each event, then its stack trace. Messages hold what clients send, those of exceptions too, so each is
 * escaped and stays on its line. Public for {@code logback.xml}. Thread-safe.
 */
@NullMarked
public final class TextLayout extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSXXX").withZone(ZoneId.systemDefault());

    @Override
    public String doLayout(ILoggingEvent event) {
        String logger = event.getLoggerName();
        StringBuilder text = new StringBuilder("%s %-5s %s: %s\n"
                .formatted(
                        TIME.format(event.getInstant()),
                        event.getLevel(),
                        logger.substring(logger.lastIndexOf('.') + 1),
                        Escapes.line(String.valueOf(event.getFormattedMessage()))));
        if (event.getThrowableProxy() != null) {
            appendTrace(text, "", "", event.getThrowableProxy());
        }
        return text.toString();
    }

    /** Logback's proxies end a cycle of causes, so the recursion ends too. */
    private static void appendTrace(StringBuilder text, String indent, String caption, IThrowableProxy thrown) {
        text.append(indent).append(caption).append(thrown.getClassName()).append(": ");
        text.append(Escapes.line(String.valueOf(thrown.getMessage()))).append('\n');
        StackTraceElementProxy[] frames = thrown.getStackTraceElementProxyArray();
        for (int i = 0; i < frames.length - thrown.getCommonFrames(); i++) {
            text.append(indent).append('\t').append(frames[i].getSTEAsString()).append('\n');
        }
        if (thrown.getCommonFrames() > 0) {
            text.append(indent)
                    .append("\t... ")
                    .append(thrown.getCommonFrames())
                    .append(" common frames omitted\n");
        }
        for (IThrowableProxy suppressed : thrown.getSuppressed()) {
            appendTrace(text, indent + "\t", "Suppressed: ", suppressed);
        }
        if (thrown.getCause() != null) {
            appendTrace(text, indent, "Caused by: ", thrown.getCause());
        }
    }
}

package io.flotilla.cli.server;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.LoggingProperties;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.log.fs.Permissions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Points Logback at the format and the file that a broker's properties ask for. */
@NullMarked
final class BrokerLog {
    private final LoggerContext context;
    private final BrokerConfig config;

    BrokerLog(LoggerContext context, BrokerConfig config) {
        this.context = context;
        this.config = config;
    }

    /**
     * Replaces the root logger's appenders, unless the properties ask for nothing: a user's own Logback file then stays in force.
     *
     * @throws CommandException if the file cannot be written
     */
    void install() {
        String file = config.get(LoggingProperties.FILE);
        boolean json = config.get(LoggingProperties.FORMAT).equals(LoggingProperties.JSON);
        if (file == null && !json) {
            return;
        }
        OutputStreamAppender<ILoggingEvent> appender = file == null ? standardError() : rotating(file);
        appender.setContext(context);
        appender.setName("broker");
        appender.setEncoder(encoder(json ? new JsonLayout(config.nodeId()) : new TextLayout()));
        appender.start();
        if (!appender.isStarted()) {
            throw new CommandException("cannot write " + LoggingProperties.FILE + " " + file
                    + "; name a file in a directory that this user may write to");
        }
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        root.addAppender(appender);
        if (file != null) {
            Permissions.closeToOthers(Path.of(file));
            for (int age = 1; age <= config.get(LoggingProperties.FILE_BACKUPS); age++) {
                Permissions.closeToOthers(Path.of(file + "." + age));
            }
        }
    }

    private static OutputStreamAppender<ILoggingEvent> standardError() {
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setTarget("System.err");
        return appender;
    }

    private OutputStreamAppender<ILoggingEvent> rotating(String file) {
        RollingFileAppender<ILoggingEvent> appender = new PrivateFileAppender();
        appender.setContext(context);
        appender.setFile(file);

        FixedWindowRollingPolicy backups = new FixedWindowRollingPolicy();
        backups.setContext(context);
        backups.setParent(appender);
        backups.setFileNamePattern(file + ".%i");
        backups.setMaxIndex(config.get(LoggingProperties.FILE_BACKUPS));
        backups.start();
        appender.setRollingPolicy(backups);

        SizeBasedTriggeringPolicy<ILoggingEvent> size = new SizeBasedTriggeringPolicy<>();
        size.setContext(context);
        size.setMaxFileSize(new FileSize(config.get(LoggingProperties.FILE_MAX_BYTES)));
        // By default Logback checks the size once a minute, and a burst would overshoot the limit.
        size.setCheckIncrement(Duration.buildByMilliseconds(0));
        size.start();
        appender.setTriggeringPolicy(size);
        return appender;
    }

    private LayoutWrappingEncoder<ILoggingEvent> encoder(Layout<ILoggingEvent> layout) {
        layout.setContext(context);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setLayout(layout);
        encoder.start();
        return encoder;
    }

    /** Creates each file before Logback does, which would leave it open to other accounts. */
    private static final class PrivateFileAppender extends RollingFileAppender<ILoggingEvent> {
        @Override
        public void openFile(String name) throws IOException {
            Path file = Path.of(name).toAbsolutePath();
            if (!Files.exists(file)) {
                Path directory = file.resolveSibling("");
                if (!Files.isDirectory(directory)) {
                    Permissions.createDirectories(directory);
                }
                Permissions.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)
                        .close();
            }
            super.openFile(name);
        }
    }

    /** One flat object per line. Logback's own JSON has neither a readable time nor the broker. */
    private static final class JsonLayout extends LayoutBase<ILoggingEvent> {
        private static final DateTimeFormatter TIME =
                DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX").withZone(ZoneId.systemDefault());

        private final int broker;

        JsonLayout(int broker) {
            this.broker = broker;
        }

        @Override
        public String doLayout(ILoggingEvent event) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("time", TIME.format(event.getInstant()));
            fields.put("level", event.getLevel().toString());
            fields.put("broker", broker);
            fields.put("logger", event.getLoggerName());
            fields.put("thread", event.getThreadName());
            fields.put("message", event.getFormattedMessage());
            if (event.getThrowableProxy() != null) {
                fields.put("exception", ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
            return Escapes.line(Json.line(fields)) + "\n";
        }
    }
}

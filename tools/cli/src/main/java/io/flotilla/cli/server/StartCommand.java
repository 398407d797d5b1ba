package io.flotilla.cli.server;

import ch.qos.logback.classic.LoggerContext;
import io.flotilla.broker.Broker;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.net.NativeLibraries;
import io.flotilla.cli.local.Relocation;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Version;
import io.flotilla.console.Console;
import io.flotilla.console.ConsoleSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla start}: one broker in the foreground. */
@Command(
        name = "start",
        description = {
            "Run one broker in the foreground until SIGTERM or Ctrl-C, which stop it cleanly.",
            "docs/reference/configuration.md lists the properties."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:stopped as asked", "1:could not start, or had to stop", "2:the configuration is refused"})
public final class StartCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "FILE", description = "Properties of the broker, such as config/server.properties.")
    private Path file;

    @Option(
            names = {"-D", "--override"},
            paramLabel = "NAME=VALUE",
            description = "Replace a property of the file; may be repeated.")
    private Map<String, String> overrides = new LinkedHashMap<>();

    @Option(
            names = "--container",
            paramLabel = "DIR",
            description =
                    "Run as the container image does: read FLOTILLA_*, KAFKA_* and CLUSTER_ID from the environment, listen on"
                            + " all interfaces, and keep the data in DIR unless the properties name another directory.")
    private String containerData;

    @Override
    public Integer call() throws IOException {
        followHostNames();
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new ParameterException(spec.commandLine(), file + " does not exist, or is no file that can be read");
        }
        Relocation.followBroker(file);
        BrokerConfig config = containerData == null
                ? BrokerConfig.load(file, overrides)
                : BrokerConfig.loadInContainer(file, System.getenv(), overrides, containerData);
        Optional<ConsoleSettings> console = ConsoleSettings.of(config);
        startLog(config);
        CompilerPriority.lower(Path.of("/proc/self"), Integer.getInteger("flotilla.compiler.nice", 0));
        NativeLibraries.check(!config.listeners().withTls().isEmpty());
        Broker broker;
        try {
            broker = Broker.start(config);
        } catch (StartException e) {
            if (e.getCause() instanceof ConfigException refused) {
                throw refused;
            }
            throw new CommandException(e.getMessage());
        }
        console.ifPresent(settings -> startConsole(settings, broker));
        AtomicBoolean ended = new AtomicBoolean();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(broker, ended), "shutdown"));
        broker.closed().join();
        broker.shutdown();
        ended.set(true);
        return CommandLine.ExitCode.SOFTWARE;
    }

    /** The console keeps no state worth saving, so it ends with the process. */
    private static void startConsole(ConsoleSettings settings, Broker broker) {
        try {
            Console.start(settings, broker.memory(), (browser, user) -> new BrowserRelay(broker, browser, user));
        } catch (IOException e) {
            broker.shutdown();
            throw new CommandException("cannot serve the console at " + settings.bind() + ": " + e.getMessage()
                    + "; each broker on a machine needs its own console.listener");
        }
    }

    private static void startLog(BrokerConfig config) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            new BrokerLog(context, config).install();
        }
        Logger log = LoggerFactory.getLogger(Broker.class);
        Runtime runtime = Runtime.getRuntime();
        log.info(
                "Starting {} on {} {}, with {} processors and {} MiB of heap, as process {}",
                Version.line(),
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                runtime.availableProcessors(),
                MemoryPlan.jvmHeapBytes() >> 20,
                ProcessHandle.current().pid());
        log.info("Properties, besides the defaults: {}", Json.line(BrokerSettings.printable(config)));
    }

    /**
     * Has host names looked up again after a second. The JVM would keep an address for 30 s, and for 10 s that there is none: a broker that
     * comes back at another address, as containers do, would wait that long for the others. It reads this once, when it looks up its first
     * name.
     */
    private static void followHostNames() {
        if (Security.getProperty("networkaddress.cache.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", "1");
            Security.setProperty("networkaddress.cache.negative.ttl", "1");
        }
    }

    /**
     * Runs when the JVM ends: because it was told to, or because the broker stopped by itself. The first is what the user
     * wanted, and halting says so: the exit code that the JVM gives for SIGTERM looks like a failure.
     */
    private static void stop(Broker broker, AtomicBoolean ended) {
        if (!ended.get()) {
            broker.shutdown();
            Runtime.getRuntime().halt(CommandLine.ExitCode.OK);
        }
    }
}

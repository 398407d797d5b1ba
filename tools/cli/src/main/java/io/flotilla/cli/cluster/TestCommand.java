package io.flotilla.cli.cluster;

import io.flotilla.broker.config.SettingScope;
import io.flotilla.cli.options.ConnectionOptions;
import io.flotilla.cli.options.DurationArgument;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.client.ClientException;
import io.flotilla.client.clustertest.TestPlan;
import io.flotilla.client.clustertest.TestRun;
import io.flotilla.client.clustertest.TestRun.Phase;
import io.flotilla.client.clustertest.Verdict;
import io.flotilla.client.connection.KafkaClient;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code flotilla cluster test}: checks that a cluster keeps its promises while its operator injects faults. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "test",
        description = {
            "Write and read while you inject faults, and report lost records and outages.",
            "Works on any cluster with Kafka's protocol, in two topics and a group of its own. Ctrl-C ends the writing early."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:no violation", "1:a violation, or the test could not start", "2:wrong usage"})
final class TestCommand implements Callable<Integer> {
    private static final int MAX_MINUTES = 30 * 24 * 60;
    private static final int MAX_RATE = 50_000;
    private static final int MAX_PARTITIONS = 100;
    private static final int MAX_SECONDS = 3_600;

    @Spec
    private CommandSpec spec;

    @ParentCommand
    private ClusterCommand parent;

    @Mixin
    private ConnectionOptions cluster;

    @Option(
            names = "--minutes",
            converter = DurationArgument.Minutes.class,
            paramLabel = "N",
            description = "How long to write, such as 0.5 or 60 (default: 5).")
    private double minutes = 5;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Records of 200 bytes per second, half of them in transactions (default: ${DEFAULT-VALUE}).")
    private int rate = 200;

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "Partitions of each topic (default: one per broker).")
    private @Nullable Integer partitions;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "Replicas of each partition (default: 3, or all brokers if there are fewer).")
    private @Nullable Integer replicationFactor;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "NAME=VALUE",
            description = "A setting of the topics, such as min.insync.replicas=2; may be repeated.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description =
                    "The start of the names of the topics, the group and the transactional id (default: ${DEFAULT-VALUE}).")
    private String prefix = "flotilla-test-";

    @Option(
            names = "--outage-ms",
            converter = DurationArgument.Millis.class,
            paramLabel = "N",
            description = "A producer that waits this long has an outage (default: ${DEFAULT-VALUE}).")
    private int outageMs = 500;

    @Option(
            names = "--wait-seconds",
            converter = DurationArgument.Seconds.class,
            paramLabel = "N",
            description =
                    "How long to wait without progress, at the start and for the final read (default: ${DEFAULT-VALUE}).")
    private int waitSeconds = 60;

    @Option(names = "--keep", description = "Keep the topics and the group. They also stay after a violation.")
    private boolean keep;

    @Option(names = "--json", description = "Print the verdict as JSON.")
    private boolean json;

    @Override
    public Integer call() {
        checkUsage();
        TestPlan plan = plan();
        Progress progress = new Progress(plan);
        TestRun run = new TestRun(cluster::connect, plan, progress);
        CompletableFuture<Integer> exitCode = new CompletableFuture<>();
        // Without the halt, Ctrl-C would replace the verdict's exit code with the signal's.
        Thread onInterrupt = new Thread(() -> {
            run.endEarly();
            exitCode.thenAccept(Runtime.getRuntime()::halt)
                    .exceptionally(failed -> null)
                    .join();
        });
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try {
            Verdict verdict;
            try (progress) {
                verdict = run.run();
            } catch (ClientException e) {
                throw e.isDenial() ? denied(e) : e;
            }
            print(plan, verdict);
            exitCode.complete(verdict.passed() ? 0 : 1);
            return exitCode.join();
        } finally {
            exitCode.cancel(false);
            removeHook(onInterrupt);
        }
    }

    /** The usual advice names one resource, and the next run has other names. */
    private ClientException denied(ClientException denial) {
        return ClientException.fatal(
                "not authorized (%s); the test needs all rights on its prefix: `flotilla acl create --user NAME --operation all --prefixed --topic %2$s --group %2$s --transactional-id %2$s`"
                        .formatted(denial.error(), prefix));
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException expected) {
            // It runs already.
        }
    }

    private void checkUsage() {
        Usage usage = new Usage(spec);
        usage.require(minutes > 0 && minutes <= MAX_MINUTES, "--minutes must be above 0 and at most " + MAX_MINUTES);
        usage.requirePositive("--rate", rate, MAX_RATE);
        usage.requirePositive("--partitions", partitions, MAX_PARTITIONS);
        usage.requirePositive("--replication-factor", replicationFactor, Short.MAX_VALUE);
        usage.requirePositive("--outage-ms", outageMs, MAX_SECONDS * 1_000);
        usage.requirePositive("--wait-seconds", waitSeconds, MAX_SECONDS);
        usage.require(
                prefix.matches("[a-zA-Z0-9._-]{1,200}"),
                "--prefix must have 1 to 200 letters, digits, '.', '_' or '-'");
        settings.keySet()
                .forEach(name -> usage.require(
                        !TestRun.FIXED_SETTINGS.containsKey(name),
                        "--config cannot set " + name + ", because the final read needs every record"));
    }

    private TestPlan plan() {
        Map<String, String> plain = new Usage(spec).plain(settings);
        new Usage(spec).warnOfIgnored(SettingScope.TOPIC, plain.keySet());
        int brokers;
        try (KafkaClient client = parent.connect(cluster)) {
            brokers = client.retrying(() -> client.metadata(List.of(), false))
                    .brokers()
                    .size();
        }
        return new TestPlan(
                prefix + HexFormat.of().toHexDigits(new SecureRandom().nextInt()),
                Duration.ofMillis(Math.round(minutes * 60_000)),
                rate,
                partitions == null ? Math.min(brokers, MAX_PARTITIONS) : partitions,
                replicationFactor == null ? Math.min(brokers, 3) : replicationFactor,
                plain,
                Duration.ofMillis(outageMs),
                Duration.ofSeconds(waitSeconds),
                keep);
    }

    private void print(TestPlan plan, Verdict verdict) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(Json.of(VerdictFormat.fields(plan, verdict)));
        } else {
            VerdictFormat.print(out, plan, verdict);
        }
        out.flush();
    }

    /** Writes to standard error, so that standard output has only the verdict. */
    private final class Progress implements TestRun.Listener, AutoCloseable {
        private final ProgressLine line = new ProgressLine(spec.commandLine().getErr(), Terminal.shows("stderr"));
        private final long startNanos = System.nanoTime();
        private final TestPlan plan;
        private Phase announced = Phase.STARTING;

        Progress(TestPlan plan) {
            this.plan = plan;
        }

        @Override
        public void progress(Phase phase, double fraction, Verdict soFar) {
            if (phase != announced) {
                announced = phase;
                line.note(VerdictFormat.announcement(phase, plan));
            }
            String text = phase == Phase.STARTING ? "waiting for the first records" : VerdictFormat.line(soFar);
            line.show(Duration.ofNanos(System.nanoTime() - startNanos), fraction, text);
        }

        @Override
        public void warn(String warning) {
            line.note("warning: " + warning);
        }

        @Override
        public void close() {
            line.close();
        }
    }
}

package io.flotilla.cli.cluster;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.Usage;
import io.flotilla.client.connection.KafkaClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code flotilla debug}: material for a bug report. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(name = "debug", description = "Collect material for a bug report.", synopsisSubcommandLabel = "COMMAND")
public final class DebugCommand implements Runnable {
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Say what to do: bundle.");
    }

    @Command(
            name = "bundle",
            description = {
                "Write a zip file with the cluster's health, partitions, Raft states, properties and metrics.",
                "It holds no records, passwords or keys. It does name hosts, topics and groups; logs also name users."
            })
    void bundle(
            @Mixin BootstrapOption cluster,
            @Option(
                            names = "--out",
                            paramLabel = "FILE",
                            description = "A new file (default: flotilla-debug-TIME.zip).")
                    @Nullable
                    Path out,
            @Option(
                            names = "--log",
                            paramLabel = "FILE",
                            description = "Add the last 16 MiB of a broker's log. Repeatable.")
                    @Nullable
                    List<Path> logs,
            @Option(
                            names = "--metrics-token-file",
                            paramLabel = "FILE",
                            description = "A file that holds the brokers' metrics.token.")
                    @Nullable
                    Path tokenFile)
            throws IOException {
        Usage usage = Usage.of(spec, "bundle");
        Path file = out == null ? Path.of("flotilla-debug-" + STAMP.format(Instant.now()) + ".zip") : out;
        usage.require(!Files.exists(file), file + " exists; name a new file with --out.");
        List<Path> logFiles = Objects.requireNonNullElse(logs, List.of());
        for (Path log : logFiles) {
            usage.require(
                    Files.isRegularFile(log) && Files.isReadable(log),
                    "--log: " + log + " is no file that can be read.");
        }
        String token = tokenFile == null ? null : Files.readString(tokenFile).strip();
        usage.require(
                token == null || token.matches("\\p{Graph}+"),
                "--metrics-token-file: " + tokenFile + " must hold only the token.");
        PrintWriter err = spec.commandLine().getErr();
        try (KafkaClient client = cluster.connect();
                DebugBundle bundle =
                        new DebugBundle(file, token, problem -> err.println("flotilla: left out " + problem))) {
            bundle.addCluster(client);
            for (int i = 0; i < logFiles.size(); i++) {
                bundle.addLog("logs/" + (i + 1) + "-" + logFiles.get(i).getFileName(), logFiles.get(i));
            }
        }
        spec.commandLine()
                .getOut()
                .println("Wrote " + file + (logFiles.isEmpty() ? ", without logs; --log FILE adds one" : ""));
    }
}

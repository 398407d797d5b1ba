package io.flotilla.cli;

import io.flotilla.broker.StartException;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.warmup.TrainingCluster;
import io.flotilla.cli.warmup.TrainingLoad;
import io.flotilla.client.connection.KafkaClient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code flotilla warm-up}: three brokers, the usual commands and a load, in this one process, on data that is thrown away.
 * {@code bin/flotilla} runs it and has the JVM write down at its exit which classes that took, so that brokers
 * and commands need not load and check them one by one whenever they start.
 */
@Command(
        name = "warm-up",
        description = {
            "Write the class archive that makes brokers and commands start faster.",
            "",
            "The first start does this by itself if it may write to the installation. Otherwise run this command once as the"
                    + " installation's owner. It runs three brokers, the usual commands and a load on temporary data."
                    + " Only the command also stores profiles of methods, so run it before a production broker first starts."
        })
final class WarmUpCommand implements Callable<Integer> {
    private static final String TOPIC = "warm-up";
    private static final int RECORDS = 1000;
    private static final int TIMEOUT_MS = 30_000;

    /** The launcher sets this when the user runs this command, but not at a first start, which should not wait that long. */
    @Option(
            names = "--method-profiles",
            hidden = true,
            description = "Run the load long enough for the JVM to profile it.")
    private boolean methodProfiles;

    @Override
    public Integer call() throws IOException {
        Path dir = Files.createTempDirectory("flotilla-warm-up");
        try {
            return exercise(dir);
        } finally {
            delete(dir);
        }
    }

    private int exercise(Path dir) throws IOException {
        try (TrainingCluster cluster = new TrainingCluster(dir)) {
            cluster.start();
            try (KafkaClient client = KafkaClient.connect(cluster.bootstrap(), TIMEOUT_MS)) {
                client.awaitBrokers(TrainingCluster.BROKERS);
            }
            commands(cluster.bootstrap()).forEach(WarmUpCommand::run);
            TrainingLoad load = methodProfiles ? TrainingLoad.FOR_PROFILES : TrainingLoad.FOR_CLASSES;
            load.run(cluster.bootstrap(), TOPIC);
            return 0;
        } catch (StartException e) {
            throw new CommandException(e.getMessage());
        }
    }

    private static List<String> commands(String address) {
        return Stream.of(
                        "topic create " + TOPIC + " --partitions 6",
                        "produce " + TOPIC,
                        "consume " + TOPIC + " --group " + TOPIC + " --from-beginning --max-messages " + RECORDS,
                        "topic describe " + TOPIC,
                        "topic list --json",
                        "group list")
                .map(command -> command + " --bootstrap-server " + address)
                .toList();
    }

    private static void run(String command) {
        InputStream in = new ByteArrayInputStream("some text\n".repeat(RECORDS).getBytes(StandardCharsets.UTF_8));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        if (Flotilla.run(in, OutputStream.nullOutputStream(), errors, command.split(" ")) != 0) {
            throw new CommandException("'" + command + "' failed: " + errors.toString(StandardCharsets.UTF_8));
        }
    }

    private static void delete(Path dir) throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}

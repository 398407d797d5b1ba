package io.flotilla.cli.group;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.queues.DeadLetterQueue;
import io.flotilla.client.queues.Redrive;
import io.flotilla.client.records.Partitioning;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla group redrive}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "redrive",
        description = {
            "Send a share group's dead letters back to their topics.",
            "Each job is sent once: a redrive continues where the last one ended or was interrupted."
        })
final class GroupRedriveCommand implements Runnable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "GROUP", description = "Its id.")
    private String id;

    @Option(names = "--to", paramLabel = "TOPIC", description = "Send the jobs to this topic instead.")
    private @Nullable String target;

    @Option(
            names = "--partitioner",
            paramLabel = "NAME",
            description = "For --to: java or librdkafka (default: as that topic's keys were hashed, or else java).")
    private @Nullable Partitioning partitioning;

    @Option(
            names = "--allow-compacted",
            description = "Also write to a compacted topic, where a job replaces newer records with its key.")
    private boolean allowCompacted;

    @Option(
            names = "--allow-duplicates",
            description = "Also return jobs to a topic that other groups read. They get those records a second time.")
    private boolean allowDuplicates;

    @Option(
            names = "--unverified",
            paramLabel = "ACTION",
            description =
                    "For a letter that a client may have made up, or whose offset may hold another job: stop (default), send or skip.")
    private Redrive.Unverified unverified = Redrive.Unverified.STOP;

    @Option(names = "--yes", description = "Send them; without it they are only counted.")
    private boolean yes;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    private final CountDownLatch done = new CountDownLatch(1);
    private volatile boolean stopping;

    @Override
    public void run() {
        Redrive.Options options =
                new Redrive.Options(target, partitioning, allowCompacted, allowDuplicates, unverified, !yes);
        Thread onInterrupt = new Thread(this::finishStep, "interrupted");
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try (KafkaClient client = cluster.connect();
                Redrive redrive = new Redrive(client, DeadLetterQueue.of(client, id), options, err()::println)) {
            if (yes && !redrive.isDone()) {
                redrive.isolationCaution().ifPresent(err()::println);
            }
            advance(redrive);
            print(redrive, options);
            redrive.requireNoneLeftBehind();
        } finally {
            done.countDown();
            if (!stopping) {
                Runtime.getRuntime().removeShutdownHook(onInterrupt);
            }
        }
    }

    /** An abandoned transaction would hold up the topic's readers until it times out. */
    private void finishStep() {
        stopping = true;
        try {
            done.await(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void advance(Redrive redrive) {
        long start = System.nanoTime();
        try (ProgressLine line = new ProgressLine(err(), Terminal.shows("stderr"))) {
            while (!redrive.isDone() && !stopping) {
                redrive.step();
                if (!redrive.isDone()) {
                    line.show(Duration.ofNanos(System.nanoTime() - start), redrive.fraction(), jobs(redrive));
                }
            }
        } finally {
            if (yes && !redrive.isDone()) {
                err().println("Stopped after " + jobs(redrive) + ". The next redrive sends the rest.");
            }
        }
    }

    private void print(Redrive redrive, Redrive.Options options) {
        PrintWriter out = spec.commandLine().getOut();
        Listing listing = new Listing("topic", "to", "originals", "copies", "gone", "duplicates");
        redrive.bySource()
                .forEach((topic, counts) -> listing.row(
                        topic,
                        options.targetOf(topic),
                        counts.originals(),
                        counts.copies(),
                        counts.gone(),
                        counts.duplicates()));
        if (json) {
            out.println(Json.of(Json.object(
                    "group", id,
                    "dryRun", !yes,
                    "jobs", redrive.total().sent(),
                    "unverified", redrive.total().unverified(),
                    "topics", listing.rows(),
                    "cautions", redrive.cautions())));
        } else if (listing.rows().isEmpty() && redrive.isDone() && !redrive.leavesHiddenLetters()) {
            out.println("Group " + id + " has no dead letters to send.");
        } else {
            listing.print(out, false);
            redrive.cautions().forEach(out::println);
            String flags = !yes && redrive.needsConsentToDuplicates() ? "--yes --allow-duplicates" : "--yes";
            out.println(
                    yes
                            ? "Sent " + jobs(redrive) + "."
                            : "Nothing was changed. Add " + flags + " to send " + jobs(redrive) + ".");
        }
        out.flush();
    }

    private static String jobs(Redrive redrive) {
        return Amounts.count(redrive.total().sent(), "job");
    }

    private PrintWriter err() {
        return spec.commandLine().getErr();
    }
}

package io.flotilla.client.mirror;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.ClusterFormat;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.ReportReturnRequest;
import io.flotilla.wire.message.ReportReturnResponse;
import io.flotilla.wire.message.ReturnEvent;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells the cluster how {@code mirror return} is doing, so that status, health and alerts know when Kafka falls behind. It reports from
 * a thread and a connection of its own, also while the command waits for Kafka. No method fails the return: what the cluster cannot take
 * becomes a warning, once. For one calling thread.
 */
public final class TrialReporter implements AutoCloseable {
    private static final long INTERVAL_MS = 5_000;
    private static final long TIMEOUT_MS = 10_000;
    private static final int MAX_LISTED = 5;

    private final KafkaClient client;
    private final String link;
    private final Consumer<String> warnings;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "trial-reporter");
        thread.setDaemon(true);
        return thread;
    });

    // Of the calling thread.
    private final Set<String> knownTopics = new HashSet<>();
    private boolean started;

    // Of the timer's thread, like the client.
    private final Set<String> unsentTopics = new TreeSet<>();
    private final Set<String> warned = new HashSet<>();
    private boolean announced;

    private volatile long currentNanos = System.nanoTime();
    private volatile @Nullable String blocked;
    private volatile @Nullable String failure;

    /** @param warnings called on any thread */
    public TrialReporter(KafkaClient cluster, String link, Consumer<String> warnings) {
        this.client = cluster.connectAs("flotilla-return", TIMEOUT_MS);
        this.link = link;
        this.warnings = warnings;
    }

    /**
     * Names the topics whose way back is open. Call it before you create them on Kafka, or the link would take a topic that is deleted
     * here for a new one of Kafka's. It sends a request only for new names.
     */
    public void returning(Collection<String> topics) {
        List<String> added = topics.stream().filter(knownTopics::add).toList();
        if (!added.isEmpty()) {
            await(() -> {
                unsentTopics.addAll(added);
                send(ReturnEvent.OWN_TOPICS);
            });
        }
    }

    /** Starts the trial, and a report every few seconds. Call it once {@code --follow} may write; later calls do nothing. */
    @SuppressWarnings("FutureReturnValueIgnored") // close() ends the task
    public void start() {
        if (!started) {
            started = true;
            await(this::heartbeat);
            timer.scheduleWithFixedDelay(this::heartbeat, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Takes the result of a cycle of {@code --follow}. Does not block.
     *
     * @param current whether Kafka has all that this cluster had a few seconds ago, apart from the problems
     * @param problems the blocked partitions and groups, each with its cause
     */
    public void cycle(boolean current, List<String> problems) {
        if (current) {
            currentNanos = System.nanoTime();
        }
        blocked = problems.isEmpty() ? null : some(problems, "; ");
        failure = null;
    }

    /** Takes a failure, whether or not the command retries it. Does not block. */
    public void failed(String reason) {
        failure = reason;
    }

    /** Ends the trial after a return without problems, unless that left out promoted topics. */
    public void finish(Collection<String> returned) {
        await(() -> endTrial(returned));
    }

    private void endTrial(Collection<String> returned) {
        Optional<MirrorLink> status;
        try {
            status = new Mirrors(client).status().find(link);
        } catch (ClientException e) {
            warn("cannot end the trial: " + e.getMessage() + "; " + howToEnd());
            return;
        }
        status.filter(MirrorLink::followed).ifPresent(followed -> {
            Set<String> done = Set.copyOf(returned);
            List<String> left = followed.topics().stream()
                    .filter(topic -> topic.stage() == MirrorStage.PROMOTED && !done.contains(topic.name()))
                    .map(MirrorTopic::name)
                    .toList();
            if (!left.isEmpty()) {
                warn("the trial goes on for " + some(left, ", ") + "; start --follow for them, or " + howToEnd());
            } else if (send(ReturnEvent.FINISHED).isEmpty()) {
                warn("cannot end the trial; " + howToEnd());
            }
        });
    }

    /** Sends a last report, so that the cluster can say why the command stopped. */
    @Override
    public void close() {
        await(() -> {
            timer.shutdown();
            if (announced && (blocked != null || failure != null)) {
                send(ReturnEvent.RUNNING);
            }
            client.close();
        });
    }

    private void await(Runnable task) {
        CompletableFuture.runAsync(task, timer).join();
    }

    private void heartbeat() {
        send(announced ? ReturnEvent.RUNNING : ReturnEvent.STARTED).ifPresent(response -> {
            announced = true;
            if (!response.followed()) {
                warn("the trial has ended, so the cluster no longer warns if Kafka falls behind;"
                        + " restart this command to start another");
            }
        });
    }

    private Optional<ReportReturnResponse> send(ReturnEvent event) {
        try {
            ReportReturnResponse response = client.retrying(() -> call(event));
            unsentTopics.clear();
            return Optional.of(response);
        } catch (ClientException e) {
            // The command itself reports an outage.
            if (!e.retriable()) {
                warn("cannot report to the cluster, so status, health and alerts do not say when Kafka falls behind,"
                        + " and the link copies a new topic back if you delete it here: " + e.getMessage());
            }
            client.switchBroker();
            return Optional.empty();
        }
    }

    private ReportReturnResponse call(ReturnEvent event) {
        ClusterFormat.require(client);
        ReportReturnResponse response = client.call(new ReportReturnRequest(
                link,
                event.code(),
                List.copyOf(unsentTopics),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - currentNanos),
                blocked,
                failure));
        ClientException.check(response.errorCode(), "reporting on link " + link, response.errorMessage());
        return response;
    }

    private String howToEnd() {
        return "end it with `flotilla mirror end-trial " + link + "`";
    }

    private void warn(String warning) {
        if (warned.add(warning)) {
            warnings.accept(warning);
        }
    }

    private static String some(List<String> items, String separator) {
        return items.stream().limit(MAX_LISTED).collect(Collectors.joining(separator))
                + (items.size() > MAX_LISTED ? separator + "and " + (items.size() - MAX_LISTED) + " more" : "");
    }
}

package io.flotilla.bench.mixed.client;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/** One play of a seed on one cluster: its clock, its threads, and what its applications report. Thread-safe. */
public final class Run {
    /** How long applications may take to finish after the end. */
    public static final Duration GRACE = Duration.ofSeconds(60);

    private static final double NANOS_PER_SECOND = 1e9;

    /** Work of an application. What it throws counts as a client error. */
    @FunctionalInterface
    public interface Task {
        void run() throws Exception;
    }

    private final Endpoints endpoints;
    private final Dialer dialer;
    private final int seconds;
    private final Ledger ledger = new Ledger();
    private final Tally work = new Tally();
    private final Tally errors = new Tally();
    private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();
    private volatile long startNanos = System.nanoTime();
    private volatile boolean begun;

    public Run(Endpoints endpoints, int seconds) throws IOException, GeneralSecurityException {
        this.endpoints = endpoints;
        this.dialer = new Dialer(endpoints);
        this.seconds = seconds;
    }

    public Endpoints endpoints() {
        return endpoints;
    }

    public Dialer dialer() {
        return dialer;
    }

    public Ledger ledger() {
        return ledger;
    }

    /** Sets the clock to 0. */
    public void begin() {
        startNanos = System.nanoTime();
        begun = true;
    }

    /** The seconds since {@link #begin}, or before that since construction. */
    public double now() {
        return (System.nanoTime() - startNanos) / NANOS_PER_SECOND;
    }

    /** The second at which this share of the run has passed. */
    public double at(int percent) {
        return seconds * percent / 100.0;
    }

    public boolean isOver() {
        return begun && now() >= seconds;
    }

    /** Sleeps until this second or the end, and returns whether the run goes on. */
    public boolean sleepUntil(double second) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep((long) ((Math.min(second, seconds) - now()) * NANOS_PER_SECOND));
        return second < seconds && !isOver();
    }

    /** Runs a task on a thread of its own. */
    public Thread spawn(String application, Task task) {
        Thread thread = new Thread(() -> attempt(application, task), application);
        thread.setDaemon(true);
        thread.start();
        threads.add(thread);
        return thread;
    }

    /** Runs a task on this thread. */
    public void attempt(String application, Task task) {
        try {
            task.run();
        } catch (Exception e) {
            error(application, e);
        }
    }

    /** Waits for all tasks. One that outlasts the {@link #GRACE} counts as a client error. */
    public void awaitTasks() throws InterruptedException {
        for (Thread thread = threads.poll(); thread != null; thread = threads.poll()) {
            TimeUnit.NANOSECONDS.timedJoin(thread, (long) ((seconds + GRACE.toSeconds() - now()) * NANOS_PER_SECOND));
            if (thread.isAlive()) {
                error(thread.getName(), "a client hangs");
            }
        }
    }

    /** Counts what an application got done, so that the report shows a load that did nothing. */
    public void count(String application, String what, long count) {
        work.add(application + " " + what, count);
    }

    /** Counts an error by the class of its root cause, because messages differ between systems. */
    public void error(String application, Throwable error) {
        Throwable cause = error.getCause();
        if (cause == null) {
            error(application, error.getClass().getSimpleName());
        } else {
            error(application, cause);
        }
    }

    public void error(String application, String kind) {
        errors.add(application + ": " + kind, 1);
    }

    public Map<String, Long> work() {
        return work.counts();
    }

    public Map<String, Long> errors() {
        return errors.counts();
    }

    /** Asks broker 1 for the metadata of these topics; null means all. */
    public Collection<MetadataResponseTopic> metadata(@Nullable Collection<String> topics) throws IOException {
        try (RawConnection connection = dialer.connect(Access.PLAINTEXT, 1)) {
            return connection
                    .call(RawRequest.metadata(topics), MetadataResponseData.class)
                    .topics();
        }
    }

    /** Returns the partitions of a topic that have a leader, by that broker's id. */
    public Map<Integer, List<Integer>> partitionsByLeader(String topic) throws IOException {
        return metadata(List.of(topic)).stream()
                .flatMap(found -> found.partitions().stream())
                .filter(partition -> partition.leaderId() > 0)
                .collect(Collectors.groupingBy(
                        MetadataResponsePartition::leaderId,
                        TreeMap::new,
                        Collectors.mapping(MetadataResponsePartition::partitionIndex, Collectors.toList())));
    }
}

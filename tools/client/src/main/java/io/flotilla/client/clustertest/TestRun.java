package io.flotilla.client.clustertest;

import io.flotilla.check.Partition;
import io.flotilla.check.live.Finding;
import io.flotilla.check.live.Ledger;
import io.flotilla.check.live.Outages;
import io.flotilla.check.live.Outages.Stall;
import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One run of the cluster test: it starts the clients, watches them, reads everything again, and cleans up. */
public final class TestRun {
    /** Settings of the topics that a plan cannot change. */
    public static final Map<String, String> FIXED_SETTINGS =
            Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");

    private static final long SAMPLE_MS = 25;
    private static final long REPORT_MS = 500;
    /** A member asks the leaders in turn, and waits for markers, so its records come this much later without any fault. */
    private static final long GROUP_DELAY_MS = 1_500;

    private final Supplier<KafkaClient> connections;
    private final TestPlan plan;
    private final Listener listener;
    private final Map<TopicPartition, Ledger> ledgers = new TreeMap<>();
    private final List<Writer> writers = new ArrayList<>();
    private final TransactionalWriter transactions;
    private final Placement placement;
    private final Group group;
    private final Outages outages = new Outages();
    private ReplicaReaders readers;
    private Instant start = Instant.now();
    private long startMs = Worker.nowMs();
    private long writtenMs;
    private long nextReportMs;
    private volatile boolean endEarly;

    /** The parts of a run. */
    public enum Phase {
        STARTING,
        WRITING,
        VERIFYING
    }

    /** Hears of a run on the thread that calls {@link #run}. */
    public interface Listener {
        /** Called twice a second, with the share of the phase that is done. */
        void progress(Phase phase, double fraction, Verdict soFar);

        void warn(String warning);
    }

    /** @param connections opens a new client each time, on any thread */
    public TestRun(Supplier<KafkaClient> connections, TestPlan plan, Listener listener) {
        this.connections = connections;
        this.plan = plan;
        this.listener = listener;
        List<Ledger> transactional = new ArrayList<>();
        for (int number = 0; number < plan.partitions(); number++) {
            writers.add(new IdempotentWriter(connections, plan, addLedger(plan.idempotentTopic(), number)));
            transactional.add(addLedger(plan.transactionalTopic(), number));
        }
        transactions = new TransactionalWriter(connections, plan, transactional);
        writers.add(transactions);
        placement = new Placement(connections, plan.topics());
        group = new Group(connections, plan, ledgers);
        readers = new ReplicaReaders(connections, placement, ledgers);
    }

    private Ledger addLedger(String topic, int number) {
        Ledger ledger = new Ledger(new Partition(topic, number));
        ledgers.put(new TopicPartition(topic, number), ledger);
        return ledger;
    }

    /** Stops writing, and goes on to the verdict. Any thread. */
    public void endEarly() {
        endEarly = true;
    }

    /**
     * Runs the test, once. The topics and the group stay if it finds a violation.
     *
     * @throws ClientException if the clients cannot start their work
     */
    public Verdict run() {
        TestTopics topics = new TestTopics(connections, plan);
        boolean keep = false;
        try {
            topics.create();
            workers().forEach(Worker::start);
            awaitFirstRecords();
            write();
            Verdict verdict = verify();
            keep = plan.keep() || !verdict.passed();
            return verdict;
        } finally {
            stop(workers().toList(), 2L * Worker.TIMEOUT_MS);
            if (!keep) {
                topics.delete(listener::warn);
            }
        }
    }

    private Stream<Worker> workers() {
        return Stream.<Collection<? extends Worker>>of(writers, group.members(), readers.all(), List.of(placement))
                .flatMap(Collection::stream);
    }

    /** Creating internal topics and the first rebalance are no outage. */
    private void awaitFirstRecords() {
        long deadlineMs = Worker.nowMs() + plan.patience().toMillis();
        while (!ledgers.keySet().stream().allMatch(partition -> group.delivered(partition) > 0)) {
            List<ClientException> failures = failures(workers());
            for (ClientException failure : failures) {
                if (failure.isDenial() || failure.isAuthenticationFailure()) {
                    throw failure;
                }
            }
            if (endEarly || Worker.nowMs() > deadlineMs) {
                throw ClientException.fatal("the test could not write and read its first records"
                        + (failures.isEmpty() ? "" : ": " + failures.get(0).getMessage()));
            }
            tick(Phase.STARTING, 0);
        }
    }

    private static List<ClientException> failures(Stream<? extends Worker> workers) {
        return workers.flatMap(worker -> Stream.ofNullable(worker.failure())).toList();
    }

    private void write() {
        start = Instant.now();
        startMs = Worker.nowMs();
        nextReportMs = 0;
        while (!endEarly && writtenMs < plan.length().toMillis()) {
            tick(Phase.WRITING, (double) writtenMs / plan.length().toMillis());
            writtenMs = Worker.nowMs() - startMs;
        }
    }

    private Verdict verify() {
        writers.forEach(Worker::stop);
        await(plan.patience().toMillis(), () -> writers.stream().noneMatch(Worker::isAlive));
        stop(Stream.concat(writers.stream(), readers.all().stream()).toList(), 0);

        readers = new ReplicaReaders(connections, placement, ledgers);
        Audit audit = new Audit(readers, placement, ledgers, group);
        double best = -1;
        long deadlineMs = 0;
        do {
            double progress = audit.progress();
            if (progress > best) {
                best = progress;
                deadlineMs = Worker.nowMs() + plan.patience().toMillis();
            }
            tick(Phase.VERIFYING, progress);
        } while (!audit.isComplete() && Worker.nowMs() < deadlineMs);
        audit.conclude();
        return verdict(audit.findings(), audit.unverified());
    }

    private void await(long limitMs, BooleanSupplier done) {
        for (long deadlineMs = Worker.nowMs() + limitMs; !done.getAsBoolean() && Worker.nowMs() < deadlineMs; ) {
            tick(Phase.VERIFYING, 0);
        }
    }

    /** Gives workers some time to end by themselves, and then as much as their last requests may take. */
    private static void stop(List<Worker> workers, long graceMs) {
        workers.forEach(Worker::stop);
        join(workers, graceMs);
        workers.forEach(Worker::abandon);
        join(workers, 4L * Worker.TIMEOUT_MS);
    }

    private static void join(List<Worker> workers, long limitMs) {
        long deadlineMs = Worker.nowMs() + limitMs;
        while (workers.stream().anyMatch(Worker::isAlive) && Worker.nowMs() < deadlineMs) {
            KafkaClient.pause(SAMPLE_MS);
        }
    }

    private void tick(Phase phase, double fraction) {
        KafkaClient.pause(SAMPLE_MS);
        readers.followMoves();
        long nowMs = Worker.nowMs();
        if (phase != Phase.STARTING) {
            outages.observe(nowMs - startMs, stalls(nowMs));
        }
        if (nowMs >= nextReportMs) {
            nextReportMs = nowMs + REPORT_MS;
            workers().forEach(Worker::rethrowCrash);
            listener.progress(phase, fraction, verdict(List.of(), List.of()));
        }
    }

    private List<Stall> stalls(long nowMs) {
        long latestMs = nowMs - plan.minOutage().toMillis();
        List<Stall> stalls = new ArrayList<>();
        for (Writer writer : writers) {
            stall(writer.service(), writer.waitingSinceMs(), latestMs, List.of(writer))
                    .ifPresent(stalls::add);
        }
        stall("the consumer group", group.waitingSinceMs(nowMs), latestMs - GROUP_DELAY_MS, group.members())
                .ifPresent(stalls::add);
        return stalls;
    }

    private Optional<Stall> stall(String service, OptionalLong sinceMs, long latestMs, List<Worker> clients) {
        if (sinceMs.orElse(Long.MAX_VALUE) > latestMs) {
            return Optional.empty();
        }
        String cause = failures(clients.stream()).stream()
                .map(failure -> Objects.requireNonNullElse(failure.getMessage(), ""))
                .findFirst()
                .orElse(null);
        return Optional.of(new Stall(service, Math.max(0, sinceMs.getAsLong() - startMs), cause));
    }

    private Verdict verdict(List<Finding> more, List<String> unverified) {
        List<Finding> findings = new ArrayList<>();
        ledgers.values().forEach(ledger -> findings.addAll(ledger.findings()));
        findings.addAll(more);
        return new Verdict(
                start,
                Duration.ofMillis(writtenMs),
                ledgers.values().stream().mapToLong(Ledger::acknowledged).sum(),
                transactions.committed(),
                transactions.aborted(),
                findings,
                outages.count(),
                outages.list(Worker.nowMs() - startMs),
                unverified);
    }
}

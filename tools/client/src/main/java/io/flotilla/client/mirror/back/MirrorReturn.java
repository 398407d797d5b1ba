package io.flotilla.client.mirror.back;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.TrialReporter;
import io.flotilla.wire.message.ReturnProgress;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Appends what was written since a link's promotion to its source, at the same offsets, and moves the groups back. It deletes nothing.
 * After a retriable failure, the partition or the whole command starts again as after a kill, from where Kafka ends. Other failures are
 * {@link ClientException}s. Used once, by one thread.
 */
public final class MirrorReturn {
    /** How often {@link #follow} copies group offsets, and looks for new topics. */
    private static final Duration CYCLE = Duration.ofSeconds(5);

    /** Longer than a failover on Kafka, and than the default time-out of a transaction. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** How long {@link #follow} works on a backlog before it looks for new records in the other partitions. */
    private static final Duration SLICE = Duration.ofMillis(500);

    private static final long IDLE_MS = 100;
    private static final long RETRY_MS = 500;

    /**
     * What returns.
     *
     * @param topics the names of promoted topics, and of those created since
     * @param withoutShareGroups whether share groups may repeat or skip jobs on Kafka
     */
    public record Selection(String link, Predicate<String> topics, boolean withoutShareGroups) {}

    /** Hears how the work goes. */
    public interface Listener {
        /** Takes how far the current phase is, from 0 to 1. Called very often. */
        void progress(double fraction, String text);

        /** Takes a failure that is being retried. */
        void retrying(String failure);
    }

    private final ClusterView here;
    private final ClusterView kafka;
    private final TrialReporter trial;
    private final Listener listener;
    private final boolean withoutShareGroups;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final ReturnCatalog catalog;
    private final ReturnChecks checks;
    private final ReturnReader reader;
    private final WriteLease lease;
    private final KafkaAppender appender;
    private final ReturnCopier copier;

    /** @param trial hears how the return goes; the caller closes it */
    public MirrorReturn(
            KafkaClient cluster, KafkaClient source, Selection selection, TrialReporter trial, Listener listener) {
        this.here = new ClusterView(cluster, "this cluster");
        this.kafka = new ClusterView(source, "Kafka");
        this.trial = trial;
        this.listener = listener;
        this.withoutShareGroups = selection.withoutShareGroups();
        this.catalog = new ReturnCatalog(here, kafka, selection, warnings::add);
        this.checks = new ReturnChecks(here, kafka, ReturnProgress.id(selection.link()));
        this.reader = new ReturnReader(here);
        this.lease = new WriteLease(source, ReturnProgress.id(selection.link()));
        this.appender = new KafkaAppender(kafka, lease);
        this.copier = new ReturnCopier(here, catalog, checks, lease, appender, listener);
    }

    /** Verifies what has returned, and counts the rest. Changes nothing. */
    public ReturnReport preview() {
        return restarting(false, () -> {
            catalog.discover();
            ReturnGroups groups = readGroups(false);
            locate(partition -> isDrained(partition, groups));
            boolean mayFill =
                    appender.mayFill(catalog.matching(any -> true).get(0).id.topic());
            if (!mayFill) {
                warnings.add(KafkaAppender.MARKERS_DENIED);
            }
            Map<TopicPartition, ReturnReport.Work> work = new HashMap<>();
            forEachOpen("reading", (partition, progress) -> {
                checks.verify(partition, progress);
                ReturnReport.Work needed = reader.count(partition, partition.position, progress);
                work.put(partition.id, needed);
                if (needed.fillers() > 0 && !mayFill) {
                    partition.block(KafkaAppender.MARKERS_DENIED);
                }
                if (!catalog.isOnKafka(partition.id)) {
                    warnings.add(
                            "Kafka lacks partitions of topic " + partition.id.topic() + "; the return creates them");
                }
            });
            requireNoStall();
            warnOfFillers(work);
            return report(ReturnReport.State.OPEN, work, groups.names(), groups.obstacles())
                    .plus(leftBehind(groups));
        });
    }

    private void warnOfFillers(Map<TopicPartition, ReturnReport.Work> work) {
        Map<String, Long> byTopic = new TreeMap<>();
        work.forEach((id, needed) -> byTopic.merge(id.topic(), needed.fillers(), Long::sum));
        byTopic.values().removeIf(fillers -> fillers == 0);
        byTopic.forEach((topic, fillers) -> warnings.add(
                "topic %s gets %s on Kafka, for offsets without a record. Some clients, such as kafka-python 2.0, read fillers as records, and a seek by time can land too far back"
                        .formatted(topic, Amounts.count(fillers, "filler"))));
    }

    /** Copies the rest, verifies it, and moves the groups. The report has a problem if applications still run here. */
    public ReturnReport finish() {
        return restarting(false, () -> {
            catalog.discover();
            lease.acquire();
            ReturnGroups before = readGroups(true);
            locate(partition -> isDrained(partition, before));
            createMissing();
            copier.catchUp(ChronoUnit.FOREVER.getDuration());
            requireNoStall();
            forEachOpen("verifying", checks::verify);
            appender.checkEnds(catalog.matching(ReturnPartition::isOpen));
            requireNoStall();
            ReturnGroups groups = readGroups(true);
            groups.markOutput();
            saveProgress();
            List<String> names = groups.names();
            List<String> active = groups.active();
            List<String> problems = new ArrayList<>(groups.move());
            problems.addAll(leftBehind(groups));
            active.forEach(group -> problems.add(
                    "group " + group + " still has members here; stop them, or wait until their sessions expire"));
            busyTopics()
                    .forEach(topic -> problems.add(
                            "topic " + topic + " has new records or an open transaction here; stop its producers"));
            ReturnReport report = report(ReturnReport.State.RETURNED, Map.of(), names, problems);
            if (report.isOk()) {
                trial.finish(topics(any -> true));
            }
            return report;
        });
    }

    /** Keeps Kafka current through any outage, and reports every few seconds. Returns only once every partition is blocked. */
    public ReturnReport follow(Consumer<ReturnReport> reports) {
        return restarting(true, () -> {
            catalog.discover();
            lease.acquire();
            trial.start();
            ReturnGroups groups = new ReturnGroups(here, kafka, catalog, checks, warnings::add);
            while (true) {
                groups.read(false);
                catalog.discover();
                locate(partition -> false);
                createMissing();
                groups.markOutput();
                long endNanos = System.nanoTime() + CYCLE.toNanos();
                ReturnReport report = copyAndMove(groups, endNanos);
                if (report.count(ReturnReport.State.OPEN) == 0) {
                    return report;
                }
                reports.accept(report);
                while (System.nanoTime() - endNanos < 0) {
                    if (copier.catchUp(SLICE)) {
                        KafkaClient.pause(IDLE_MS);
                    }
                }
            }
        });
    }

    /** Copies until Kafka is current or the time is over, moves the groups that may move, and tells the cluster. */
    private ReturnReport copyAndMove(ReturnGroups groups, long endNanos) {
        boolean isCurrent = false;
        while (!isCurrent && System.nanoTime() - endNanos < 0) {
            isCurrent = copier.catchUp(SLICE);
        }
        saveProgress();
        List<String> names = groups.names();
        ReturnReport report = report(ReturnReport.State.OPEN, Map.of(), names, groups.move());
        List<String> stalls = stalls().toList();
        trial.cycle(isCurrent && stalls.isEmpty() && groups.isCurrent(), report.allProblems());
        stalls.stream().findFirst().ifPresent(trial::failed);
        return report.plus(stalls.stream().map(stall -> stall + "; retrying").toList());
    }

    private List<String> leftBehind(ReturnGroups groups) {
        return withoutShareGroups ? List.of() : groups.shareGroupsLeftBehind();
    }

    private void createMissing() {
        trial.returning(topics(partition -> partition.isChecked));
        catalog.createMissing();
    }

    private Set<String> topics(Predicate<ReturnPartition> filter) {
        return catalog.matching(filter).stream().map(each -> each.id.topic()).collect(Collectors.toSet());
    }

    private ReturnReport restarting(boolean forever, Supplier<ReturnReport> attempt) {
        long written = -1;
        long failingSinceNanos = 0;
        while (true) {
            try {
                return attempt.get();
            } catch (ClientException e) {
                trial.failed(String.valueOf(e.getMessage()));
                if (copier.written() > written) {
                    written = copier.written();
                    failingSinceNanos = System.nanoTime();
                }
                if (!e.retriable() || (!forever && System.nanoTime() - failingSinceNanos > PATIENCE.toNanos())) {
                    throw e;
                }
                listener.retrying(String.valueOf(e.getMessage()));
                catalog.clear();
                here.client.switchBroker();
                kafka.client.switchBroker();
                KafkaClient.pause(RETRY_MS);
            }
        }
    }

    private ReturnGroups readGroups(boolean isFinal) {
        ReturnGroups groups = new ReturnGroups(here, kafka, catalog, checks, warnings::add);
        groups.read(isFinal);
        return groups;
    }

    /** Locates the new partitions. One that Streams has purged beyond Kafka's end is skipped, or continues at its log start. */
    private void locate(Predicate<ReturnPartition> skips) {
        List<ReturnPartition> added = catalog.matching(partition -> !partition.isLocated);
        checks.locate(added, catalog::isOnKafka);
        for (ReturnPartition partition : added) {
            if (partition.isOpen() && partition.start > partition.position) {
                partition.isSkipped = skips.test(partition);
                if (!partition.isSkipped) {
                    partition.skipPurged(partition.start);
                }
            }
        }
    }

    /** Whether the groups have read all its records. */
    private boolean isDrained(ReturnPartition partition, ReturnGroups groups) {
        long offset = groups.lowestOffset(partition.id).orElse(partition.start);
        return reader.count(partition, offset, () -> {}).records() == 0 && partition.isOpen();
    }

    private Stream<String> stalls() {
        return catalog.matching(any -> true).stream()
                .flatMap(partition -> Stream.ofNullable(partition.stall))
                .distinct();
    }

    /** A result must cover every partition. */
    private void requireNoStall() {
        stalls().findFirst().ifPresent(stall -> {
            throw ClientException.network(stall);
        });
    }

    private void saveProgress() {
        lease.renewIfDue();
        checks.claim(
                catalog.matching(each -> each.isChecked && each.stall == null && catalog.isOnKafka(each.id)).stream()
                        .collect(Collectors.toMap(each -> each, copier::claimedTo)));
    }

    private List<String> busyTopics() {
        Map<ReturnPartition, Long> ends =
                here.highWatermarks(catalog.matching(partition -> partition.problem == null), (partition, failure) -> {
                    throw failure;
                });
        return ends.entrySet().stream()
                .filter(each -> each.getValue() > each.getKey().end)
                .map(each -> each.getKey().id.topic())
                .distinct()
                .sorted()
                .toList();
    }

    private void forEachOpen(String doing, BiConsumer<ReturnPartition, Runnable> action) {
        List<ReturnPartition> open = catalog.matching(ReturnPartition::isOpen);
        IntStream.range(0, open.size())
                .forEach(i -> action.accept(
                        open.get(i), () -> listener.progress((double) i / open.size(), doing + " " + open.get(i).id)));
    }

    private ReturnReport report(
            ReturnReport.State ofOpen,
            Map<TopicPartition, ReturnReport.Work> work,
            List<String> groups,
            List<String> problems) {
        List<ReturnReport.Partition> partitions = new ArrayList<>();
        for (ReturnPartition each : catalog.matching(any -> true)) {
            ReturnReport.State unblocked = each.isSkipped ? ReturnReport.State.SKIPPED : ofOpen;
            partitions.add(new ReturnReport.Partition(
                    each.id,
                    each.problem == null ? unblocked : ReturnReport.State.BLOCKED,
                    each.promotedAt,
                    each.kafkaEnd(),
                    each.end,
                    each.remaining(),
                    work.getOrDefault(each.id, ReturnReport.Work.NONE),
                    each.problem));
        }
        return new ReturnReport(partitions, groups, problems, List.copyOf(warnings));
    }
}

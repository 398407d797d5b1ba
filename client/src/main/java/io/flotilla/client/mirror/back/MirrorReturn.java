package io.flotilla.client.mirror.back;

import io.flotilla.client.Amounts;
import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.ReturnProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Appends what was written since a link's promotion to its source, at the same offsets, and moves the groups back. It deletes nothing.
 * After a retriable failure it starts again as after a kill, from where Kafka's partitions end. Other failures are {@link
 * ClientException}s. Used once, by one thread.
 */
public final class MirrorReturn {
    /** How often {@link #follow} copies group offsets, and looks for new topics. */
    private static final Duration CYCLE = Duration.ofSeconds(5);

    /** Longer than a failover on Kafka, and than the default time-out of a transaction. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final long IDLE_MS = 100;
    private static final long RETRY_MS = 500;

    /** The link, and the names of the topics that return: promoted ones, and those created since. */
    public record Selection(String link, Predicate<String> topics) {}

    /** Hears how the work goes. */
    public interface Listener {
        /** Takes how far the current phase is, from 0 to 1. Called very often. */
        void progress(double fraction, String text);

        /** Takes a failure that is being retried. */
        void retrying(String failure);
    }

    private final ClusterView here;
    private final ClusterView kafka;
    private final Listener listener;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final ReturnCatalog catalog;
    private final ReturnChecks checks;
    private final ReturnReader reader;
    private final WriteLease lease;
    private final KafkaAppender appender;

    /** When the first failure since the last write happened. */
    private @Nullable Long failingSinceNanos;

    public MirrorReturn(KafkaClient cluster, KafkaClient source, Selection selection, Listener listener) {
        this.here = new ClusterView(cluster, "this cluster");
        this.kafka = new ClusterView(source, "Kafka");
        this.listener = listener;
        this.catalog = new ReturnCatalog(here, kafka, selection, warnings::add);
        this.checks = new ReturnChecks(here, kafka, ReturnProgress.id(selection.link()));
        this.reader = new ReturnReader(here);
        this.lease = new WriteLease(source, ReturnProgress.id(selection.link()));
        this.appender = new KafkaAppender(kafka, lease);
    }

    /** Verifies what has returned, and counts the rest. Changes nothing. */
    public ReturnReport preview() {
        return restarting(false, () -> {
            List<ReturnPartition> all = catalog.discover();
            ReturnGroups groups = new ReturnGroups(here, catalog, false, warnings::add);
            skipDrained(checks.locate(all, catalog::isOnKafka), groups);
            boolean mayFill = appender.mayFill(all.get(0).id.topic());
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
            return report(ReturnReport.State.OPEN, work, groups, List.of());
        });
    }

    /** Copies the rest, verifies it, and moves the groups. The report has a problem if applications still run here. */
    public ReturnReport finish() {
        return restarting(false, () -> {
            List<ReturnPartition> all = catalog.discover();
            lease.acquire();
            skipDrained(checks.locate(all, catalog::isOnKafka), new ReturnGroups(here, catalog, true, warnings::add));
            catalog.createMissing();
            catchUp();
            forEachOpen("verifying", checks::verify);
            lease.renewIfDue();
            appender.checkEnds(catalog.matching(ReturnPartition::isOpen));
            ReturnGroups groups = new ReturnGroups(here, catalog, true, warnings::add);
            saveProgress();
            List<String> problems = new ArrayList<>(groups.moveTo(kafka));
            groups.active()
                    .forEach(group -> problems.add("group " + group
                            + " still has members here; stop them, or wait until their sessions expire"));
            busyTopics()
                    .forEach(topic -> problems.add(
                            "topic " + topic + " has new records or an open transaction here; stop its producers"));
            return report(ReturnReport.State.RETURNED, Map.of(), groups, problems);
        });
    }

    /** Keeps Kafka current through any outage, and reports every few seconds. Returns only once every partition is blocked. */
    public ReturnReport follow(Consumer<ReturnReport> reports) {
        return restarting(true, () -> {
            List<ReturnPartition> added = catalog.discover();
            lease.acquire();
            ReturnGroups groups = new ReturnGroups(here, catalog, false, warnings::add);
            while (true) {
                checks.locate(added, catalog::isOnKafka);
                catalog.createMissing();
                catchUp();
                saveProgress();
                boolean movesGroups = groups.isOutputCopied();
                List<String> problems = new ArrayList<>(movesGroups ? groups.moveTo(kafka) : List.of());
                if (!catalog.matching(partition -> !partition.isOpen()).isEmpty()) {
                    problems.add(
                            "group offsets stop following, because a blocked partition may hold their output; --topics can leave it out");
                }
                ReturnReport report = report(ReturnReport.State.OPEN, Map.of(), groups, problems);
                if (report.count(ReturnReport.State.OPEN) == 0) {
                    return report;
                }
                reports.accept(report);
                for (long start = System.nanoTime(); System.nanoTime() - start < CYCLE.toNanos(); ) {
                    KafkaClient.pause(IDLE_MS);
                    catchUp();
                }
                added = catalog.discover();
                if (movesGroups) {
                    groups = new ReturnGroups(here, catalog, false, warnings::add);
                }
            }
        });
    }

    private ReturnReport restarting(boolean forever, Supplier<ReturnReport> attempt) {
        while (true) {
            try {
                return attempt.get();
            } catch (ClientException e) {
                failingSinceNanos = failingSinceNanos == null ? System.nanoTime() : failingSinceNanos;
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

    /** Skips repartition topics that Streams has purged and read to the end, instead of filling all their offsets. */
    private void skipDrained(Map<TopicPartition, Long> starts, ReturnGroups groups) {
        for (ReturnPartition partition : catalog.matching(each -> each.isOpen() && each.topic.isRepartition())) {
            long start = starts.getOrDefault(partition.id, 0L);
            partition.isSkipped = start > partition.position
                    && reader.count(partition, groups.lowestOffset(partition.id).orElse(start), () -> {})
                                    .records()
                            == 0;
        }
    }

    /** Copies each partition up to the last stable offset that it has now. */
    private void catchUp() {
        lease.renewIfDue();
        List<ReturnPartition> open = catalog.matching(ReturnPartition::isOpen);
        Map<TopicPartition, Long> ends =
                here.stableEnds(open.stream().map(each -> each.id).toList());
        open.forEach(partition -> partition.end = ends.getOrDefault(partition.id, partition.end));
        long total = remaining(open);
        Runnable progress = () -> listener.progress(
                1 - (double) remaining(open) / total, "copying, " + Amounts.count(remaining(open), "offset") + " left");
        List<PendingWrites> pending = reader.read(atPositions(partition -> partition.remaining() > 0));
        do {
            pending.forEach(PendingWrites::blockIfUnreadable);
            pending.stream()
                    .filter(each -> each.hasCompactedGap() && each.end() > each.partition.tombstonesCheckedTo)
                    .forEach(each -> checks.verify(each.partition, progress));
            List<PendingWrites> current =
                    pending.stream().filter(each -> each.partition.isOpen()).toList();
            pending = reader.readNextDuring(current, () -> write(current, progress));
        } while (!pending.isEmpty());
    }

    private void write(List<PendingWrites> pending, Runnable progress) {
        lease.renewIfDue();
        appender.checkEnds(catalog.matching(ReturnPartition::isOpen));
        checks.claim(pending.stream().filter(each -> each.partition.isOpen()).toList());
        while (appender.step(pending)) {
            failingSinceNanos = null;
            progress.run();
        }
    }

    private static long remaining(List<ReturnPartition> partitions) {
        return partitions.stream().mapToLong(ReturnPartition::remaining).sum();
    }

    private List<PendingWrites> atPositions(Predicate<ReturnPartition> filter) {
        return catalog.matching(filter).stream()
                .map(each -> new PendingWrites(each, each.position))
                .toList();
    }

    private void saveProgress() {
        checks.claim(atPositions(partition -> partition.isChecked && catalog.isOnKafka(partition.id)));
    }

    private List<String> busyTopics() {
        List<ReturnPartition> done = catalog.matching(partition -> partition.problem == null);
        Map<TopicPartition, Long> ends =
                here.highWatermarks(done.stream().map(each -> each.id).toList());
        return done.stream()
                .filter(each -> ends.getOrDefault(each.id, 0L) > each.end)
                .map(each -> each.id.topic())
                .distinct()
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
            ReturnGroups groups,
            List<String> problems) {
        List<ReturnReport.Partition> partitions = new ArrayList<>();
        for (ReturnPartition each : catalog.matching(any -> true)) {
            ReturnReport.State unblocked = each.isSkipped ? ReturnReport.State.SKIPPED : ofOpen;
            partitions.add(new ReturnReport.Partition(
                    each.id,
                    each.problem == null ? unblocked : ReturnReport.State.BLOCKED,
                    each.promotedAt,
                    each.position,
                    each.end,
                    work.getOrDefault(each.id, ReturnReport.Work.NONE),
                    each.problem));
        }
        return new ReturnReport(partitions, groups.names(), problems, List.copyOf(warnings));
    }
}

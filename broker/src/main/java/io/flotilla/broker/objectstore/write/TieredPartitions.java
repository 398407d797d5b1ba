package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.generation.Slots;
import io.flotilla.broker.objectstore.undo.Undoable;
import io.flotilla.broker.objectstore.write.TieredPartition.Gauges;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.remote.Origin;
import io.flotilla.wire.message.TakeCutResponse.Mark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the tiered and backed-up partitions that this broker leads and polls them, so that produces and commits need not know about tiered storage.
 * It also probes the store, which keeps the metrics true on a broker with nothing to upload. Runs on the metadata loop.
 */
public final class TieredPartitions {
    private final EventLoop loop;
    private final String clusterId;
    private final Supplier<Collection<? extends ReplicaView>> replicas;
    private final Supplier<Collection<? extends ReplicaView>> allReplicas;
    private final TierServices services;
    /** Copies leave half of the threads to tiering, the cluster's state and commands. */
    private final Slots copySlots;

    private final Slots mergeSlots = new Slots(Merges.MAX_RUNNING);

    private final PeriodicTask polls;
    private final PeriodicTask dormantPolls;
    private final PeriodicTask probes;

    /** An entry stays until its term ends, because two of them for one term could sweep each other's uploads. */
    private final Map<PartitionId, TieredPartition> partitions = new LinkedHashMap<>();

    /** The other partitions led here. One whose backup ended with the cluster's default still has deleted records to expire. */
    private final Map<PartitionId, TieredPartition> dormant = new LinkedHashMap<>();

    private volatile Gauges total = Gauges.NONE;
    private volatile List<BackupAlert> alerts = List.of();
    private List<BackupAlert> dormantAlerts = List.of();
    private int spotChecks;

    /** When probes began to fail, in monotonic time; {@code Long.MAX_VALUE} while they succeed. */
    private long outageSinceMs = Long.MAX_VALUE;

    public TieredPartitions(
            EventLoop loop,
            String clusterId,
            Supplier<Collection<? extends ReplicaView>> replicas,
            Supplier<Collection<? extends ReplicaView>> allReplicas,
            TierServices services) {
        this.loop = loop;
        this.clusterId = clusterId;
        this.replicas = replicas;
        this.allReplicas = allReplicas;
        this.services = services;
        this.copySlots = new Slots(Math.max(1, services.settings().threads() / 2));
        this.polls = PeriodicTask.every(loop, services.settings().pollMs(), this::poll);
        this.dormantPolls = PeriodicTask.every(loop, services.settings().maxBackoffMs(), this::pollDormant);
        this.probes = PeriodicTask.everyAsync(loop, services.settings().maxBackoffMs(), this::probe);
        services.metrics().lagBytes.follow(() -> total.lagBytes());
        services.metrics().lagSeconds.follow(() -> total.lagMs() / 1_000);
        services.metrics().storedBytes.follow(() -> total.storedBytes());
    }

    public void start() {
        polls.start();
        dormantPolls.start();
        probes.start();
    }

    /** Jobs that are running end with their replicas. */
    public void stop() {
        polls.stop();
        dormantPolls.stop();
        probes.stop();
    }

    /** The age of the oldest record that a partition led here has yet to save, in milliseconds. Any thread. */
    public long backupLagMs() {
        return total.backupLagMs();
    }

    /** Those of the partitions led here, as of the last poll. Any thread. */
    public List<BackupAlert> alerts() {
        return alerts;
    }

    /** Looks for one object of the next partition in turn. Completes on any thread. */
    public CompletableFuture<?> spotCheck() {
        List<TieredPartition> candidates = partitions.values().stream()
                .filter(partition -> partition.leader().isCurrent() && partition.canSpotCheck())
                .toList();
        return candidates.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : candidates.get(Math.floorMod(spotChecks++, candidates.size())).spotCheck();
    }

    /** Finds the objects with deleted records of a partition. Empty unless it is led and saved here. Completes on any thread. */
    public Optional<CompletableFuture<ErasureCheck.Result>> checkErasure(PartitionId id) {
        return Optional.ofNullable(partitions.get(id))
                .filter(partition -> partition.leader().isCurrent())
                .map(TieredPartition::checkErasure);
    }

    /** Asks each partition led here how far it is saved. Completes on any thread. */
    public CompletableFuture<List<BackupStatus>> statuses(boolean onlyConfirmed) {
        return ask(
                topic -> true,
                partition -> onlyConfirmed
                        ? partition.confirmedStatus()
                        : CompletableFuture.completedFuture(Optional.of(partition.status())));
    }

    /** Marks the logs of some topics that are led here. Commits wait meanwhile, so it does nothing else. Completes on any thread. */
    public CompletableFuture<List<CutUpload>> markForCut(Predicate<UUID> topics) {
        findLeaders();
        return askKnown(topics, partition -> CompletableFuture.completedFuture(partition.markForCut()));
    }

    /** Begins the uploads of these marks. Completes on any thread with those whose leader a majority confirms. */
    public CompletableFuture<List<CutUpload>> confirmMarks(List<CutUpload> marked) {
        Map<Leadership, CutUpload> byLeader =
                marked.stream().collect(Collectors.toMap(CutUpload::leader, upload -> upload));
        return askKnown(_ -> true, partition -> {
            CutUpload upload = byLeader.get(partition.leader());
            return upload == null ? CompletableFuture.completedFuture(Optional.empty()) : partition.confirmMark(upload);
        });
    }

    /** Whether a cut has all transactions of the partitions of some topics that are led here. Completes on any thread. */
    public CompletableFuture<Boolean> areUnchangedSince(List<CutUpload> cut, Predicate<UUID> topics) {
        Map<PartitionId, Mark> marks = cut.stream()
                .map(CutUpload::mark)
                .collect(Collectors.toMap(mark -> new PartitionId(mark.topicId(), mark.partition()), mark -> mark));
        return ask(
                        topics,
                        partition -> CompletableFuture.completedFuture(Optional.of(partition.isUnchangedSince(
                                marks.get(partition.leader().replica().id())))))
                .thenApply(each -> !each.contains(false));
    }

    /** Asks each partition of some topics that is led here, on its loop. */
    private <T> CompletableFuture<List<T>> ask(
            Predicate<UUID> topics, Function<TieredPartition, CompletableFuture<Optional<T>>> question) {
        poll();
        return askKnown(topics, question);
    }

    private <T> CompletableFuture<List<T>> askKnown(
            Predicate<UUID> topics, Function<TieredPartition, CompletableFuture<Optional<T>>> question) {
        List<CompletableFuture<Optional<T>>> asked = partitions.values().stream()
                .filter(partition -> partition.leader().isCurrent()
                        && topics.test(partition.leader().origin().topicId()))
                .map(partition -> partition.leader().replica().loop().call(() -> question.apply(partition)))
                .toList();
        return Futures.all(asked)
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    private void findLeaders() {
        partitions.values().removeIf(partition -> hasEnded(partition.leader()));
        for (ReplicaView replica : replicas.get()) {
            if (replica.isLeading()) {
                partitions.computeIfAbsent(replica.id(), id -> activate(replica));
            }
        }
    }

    private void poll() {
        findLeaders();
        List<BackupAlert> raised = new ArrayList<>(dormantAlerts);
        Gauges sum = Gauges.NONE;
        for (TieredPartition partition : partitions.values()) {
            ReplicaView replica = partition.leader().replica();
            if (replica.isLeading()) {
                replica.loop().execute(partition::poll);
                sum = sum.plus(partition.gauges());
                raised.addAll(partition.alerts());
            }
        }
        total = sum;
        alerts = raised;
    }

    private TieredPartition activate(ReplicaView replica) {
        TieredPartition known = dormant.remove(replica.id());
        TieredPartition partition = known == null || hasEnded(known.leader()) ? create(replica) : known;
        partition.dormant = false;
        return partition;
    }

    private void pollDormant() {
        dormant.values().removeIf(partition -> hasEnded(partition.leader()));
        for (ReplicaView replica : allReplicas.get()) {
            if (replica.isLeading()
                    && !partitions.containsKey(replica.id())
                    && !BackupMode.isExcluded(replica.topic())) {
                TieredPartition partition = dormant.computeIfAbsent(replica.id(), id -> create(replica));
                partition.dormant = true;
                replica.loop().execute(partition::poll);
            }
        }
        dormantAlerts = dormant.values().stream()
                .flatMap(partition -> partition.alerts().stream())
                .toList();
    }

    /** Asks each partition led here which deletions can be undone. Completes on any thread. */
    public CompletableFuture<List<Undoable>> undoable() {
        return Futures.all(Stream.concat(partitions.values().stream(), dormant.values().stream())
                        .filter(partition -> partition.leader().isCurrent())
                        .map(partition -> CompletableFuture.supplyAsync(
                                partition::undoable,
                                partition.leader().replica().loop()))
                        .toList())
                .thenApply(lists -> Undoable.merge(lists.stream().flatMap(List::stream)));
    }

    private static boolean hasEnded(Leadership leader) {
        return leader.replica().term() != leader.term() || !leader.replica().isServing();
    }

    private TieredPartition create(ReplicaView replica) {
        Origin origin =
                new Origin(clusterId, replica.id().topicId(), replica.id().partition());
        long now = services.elapsedMs();
        return new TieredPartition(
                new Leadership(replica, replica.term(), origin),
                services,
                copySlots,
                mergeSlots,
                now - Math.min(now, outageSinceMs));
    }

    /** Lists a prefix that has no objects. {@link StoreCalls} notes the outcome. */
    private CompletableFuture<?> probe() {
        return services.store()
                .list(loop, Origin.clusterPrefix(clusterId) + "probe/", "")
                .handle((page, failure) -> outageSinceMs =
                        failure == null ? Long.MAX_VALUE : Math.min(outageSinceMs, services.elapsedMs()));
    }
}

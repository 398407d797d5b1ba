package io.flotilla.broker.features.partitions;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataFollower;
import io.flotilla.broker.metrics.Gauge;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.wire.message.ReplicaCodes;
import java.util.function.Predicate;

/** What a broker's state looks like from outside: counted when somebody asks, from what any thread may read. */
final class BrokerGauges {
    private BrokerGauges() {}

    static void follow(Metrics metrics, Replicas replicas, MetadataFollower metadata) {
        metrics.gauge("flotilla_replicas", "Replicas open on this broker").follow(replicas::count);
        count(
                metrics.gauge("flotilla_replicas_leading", "Replicas that lead their partition"),
                replicas,
                ReplicaView::isLeading);
        count(
                metrics.gauge("flotilla_replicas_leaderless", "Replicas that know no leader of their partition"),
                replicas,
                replica -> replica.leaderId() < 0);
        metrics.gauge("flotilla_replicas_opening", "Replicas that are being opened, or wait for it")
                .follow(() -> replicas.opening().waiting());
        metrics.gauge("flotilla_recovery_scanned_bytes", "Bytes of logs read and checked when replicas were opened")
                .follow(() -> replicas.opening().scannedBytes());
        metrics.gauge("flotilla_replicas_stopped", "Replicas that have stopped because of corruption or a failed disk")
                .follow(() -> replicas.damaged().values().stream()
                                .filter(problem -> !problem.startsWith(ReplicaCodes.RESTORING))
                                .count()
                        + replicas.all().stream().filter(ReplicaView::isFailed).count());
        count(
                metrics.gauge(
                        "flotilla_members_changing",
                        "Partitions led here that have not reached their target assignment"),
                replicas,
                replica -> replica.membership().isPending());
        metrics.gauge("flotilla_members_lag", "Entries that new replicas of partitions led here still have to copy")
                .follow(() -> replicas.all().stream()
                        .mapToLong(replica -> replica.membership().lag())
                        .sum());
        metrics.gauge(
                        "flotilla_metadata_offset",
                        "Offset of the last record of cluster metadata this broker has applied")
                .follow(() -> metadata.image().offset());
    }

    static void followTransactions(Metrics metrics, Replicas replicas, Clock clock) {
        metrics.gauge("flotilla_transactions_open", "Open transactions in partitions led here, counted per partition")
                .follow(() -> replicas.all().stream()
                        .filter(ReplicaView::isLeading)
                        .mapToLong(ReplicaView::openTransactions)
                        .sum());
        metrics.gauge("flotilla_transaction_oldest_age_seconds", "Age of the oldest transaction in partitions led here")
                .follow(() -> {
                    long nowMs = clock.millis();
                    long oldestMs = replicas.all().stream()
                            .filter(ReplicaView::isLeading)
                            .mapToLong(ReplicaView::oldestTransactionMs)
                            .reduce(nowMs, Math::min);
                    return (nowMs - oldestMs) / 1_000;
                });
        metrics.gauge(
                        "flotilla_last_stable_offset_lag",
                        "Largest gap between a replica's last stable offset and high watermark")
                .follow(() -> replicas.all().stream()
                        .mapToLong(replica -> replica.highWatermark() - replica.lastStableOffset())
                        .reduce(0, Math::max));
    }

    private static void count(Gauge gauge, Replicas replicas, Predicate<ReplicaView> what) {
        gauge.follow(() -> replicas.all().stream().filter(what).count());
    }
}

package io.flotilla.client.clustertest;

import io.flotilla.check.Violation.Kind;
import io.flotilla.check.live.Finding;
import io.flotilla.check.live.Ledger;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.clustertest.ReplicaReader.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The final read of every replica from its start, which finds what a broker lost after the live readers had passed. For one thread. */
final class Audit {
    private final ReplicaReaders readers;
    private final Placement placement;
    private final Map<TopicPartition, Ledger> ledgers;
    private final Group group;
    private final List<Finding> findings = new ArrayList<>();
    private final List<String> unverified = new ArrayList<>();

    /** @param readers new ones, started after the last acknowledgement */
    Audit(ReplicaReaders readers, Placement placement, Map<TopicPartition, Ledger> ledgers, Group group) {
        this.readers = readers;
        this.placement = placement;
        this.ledgers = ledgers;
        this.group = group;
    }

    /** Returns the share of the acknowledged records that the replicas and the group have returned, from 0 to 1. */
    double progress() {
        long read = 0;
        long all = 0;
        for (var entry : ledgers.entrySet()) {
            long acknowledged = entry.getValue().acknowledged();
            for (int broker : placement.replicas(entry.getKey())) {
                long next = readers.replica(entry.getKey(), broker)
                        .map(replica -> replica.reading.next())
                        .orElse(0L);
                read += Math.min(next, acknowledged);
                all += acknowledged;
            }
            read += Math.min(group.delivered(entry.getKey()), acknowledged);
            all += acknowledged;
        }
        return all == 0 ? 1 : (double) read / all;
    }

    boolean isComplete() {
        return ledgers.entrySet().stream()
                .allMatch(entry ->
                        group.delivered(entry.getKey()) >= entry.getValue().acknowledged()
                                && placement.replicas(entry.getKey()).stream()
                                        .allMatch(broker -> whole(entry.getKey(), entry.getValue(), broker)
                                                .isPresent()));
    }

    private Optional<Replica> whole(TopicPartition partition, Ledger ledger, int broker) {
        return readers.replica(partition, broker)
                .filter(replica -> replica.isAtEnd() && replica.reading.next() >= ledger.acknowledged());
    }

    /** Judges what has been read. Call it once, when it is complete or has stopped making progress. */
    void conclude() {
        ledgers.forEach(this::conclude);
    }

    private void conclude(TopicPartition partition, Ledger ledger) {
        // A follower that ends early may only be behind, and so may a leader that does not know its successor.
        if (placement.replicas(partition).stream()
                .noneMatch(broker -> whole(partition, ledger, broker).isPresent())) {
            readers.replica(partition, placement.leader(partition))
                    .filter(Replica::isAtEnd)
                    .ifPresent(leader -> leader.reading.reachedEnd());
        }
        Map<Integer, Long> digests = new TreeMap<>();
        List<String> unread = new ArrayList<>();
        for (int broker : placement.replicas(partition)) {
            whole(partition, ledger, broker)
                    .ifPresentOrElse(
                            replica -> digests.put(broker, replica.reading.digest()),
                            () -> unread.add(partition + " on broker " + broker));
        }
        if (digests.isEmpty()) {
            report(Kind.NO_PROGRESS, ledger, "no replica could be read to its end");
            return;
        }
        unverified.addAll(unread);
        if (digests.values().stream().distinct().count() > 1) {
            report(
                    Kind.REPLICAS_DIFFER,
                    ledger,
                    "brokers " + digests.keySet() + " do not all have the same records at the same offsets");
        }
        if (group.delivered(partition) < ledger.acknowledged()
                && ledger.findings().isEmpty()) {
            report(
                    Kind.NO_PROGRESS,
                    ledger,
                    "the consumer group did not get the records from " + group.delivered(partition) + " on");
        }
    }

    private void report(Kind kind, Ledger ledger, String text) {
        findings.add(new Finding(kind, ledger.partition(), 0, text));
    }

    /** Beyond those of the ledgers. */
    List<Finding> findings() {
        return findings;
    }

    List<String> unverified() {
        return unverified;
    }
}

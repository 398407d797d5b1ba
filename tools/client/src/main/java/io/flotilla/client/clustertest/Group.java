package io.flotilla.client.clustertest;

import io.flotilla.check.live.Ledger;
import io.flotilla.check.live.Reading;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.GroupMember;
import io.flotilla.client.topics.Offsets;
import io.flotilla.wire.record.Record;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A consumer group of two members. It may get records again after a rebalance, but must skip none. For one thread. */
final class Group {
    private final Map<TopicPartition, Progress> partitions = new TreeMap<>();
    private final List<Worker> members;

    Group(Supplier<KafkaClient> connections, TestPlan plan, Map<TopicPartition, Ledger> ledgers) {
        ledgers.forEach((partition, ledger) -> partitions.put(partition, new Progress(ledger)));
        members = List.of(new Member(connections, plan), new Member(connections, plan));
    }

    List<Worker> members() {
        return members;
    }

    /** Returns the number of the partition's records up to the last that the group got. */
    long delivered(TopicPartition partition) {
        return Objects.requireNonNull(partitions.get(partition)).reading.next();
    }

    /** Returns since when some partition has had acknowledged records, of which the group got none. Must be called often. */
    OptionalLong waitingSinceMs(long nowMs) {
        return partitions.values().stream()
                .filter(progress -> progress.isStalled(nowMs))
                .mapToLong(progress -> progress.sinceMs)
                .min();
    }

    private static final class Progress {
        final Ledger ledger;
        final Reading reading;
        long delivered = -1;
        long sinceMs;

        Progress(Ledger ledger) {
            this.ledger = ledger;
            this.reading = ledger.open("the consumer group", true);
        }

        boolean isStalled(long nowMs) {
            long before = delivered;
            delivered = reading.next();
            if (delivered > before || delivered >= ledger.acknowledged()) {
                sinceMs = nowMs;
            }
            return sinceMs < nowMs;
        }
    }

    private final class Member extends Worker {
        private final TestPlan plan;
        private @Nullable GroupMember member;

        Member(Supplier<KafkaClient> connections, TestPlan plan) {
            super(connections);
            this.plan = plan;
        }

        @Override
        void step(KafkaClient kafka) {
            if (member == null) {
                member = new GroupMember(
                        kafka,
                        plan.name(),
                        plan.topics(),
                        Isolation.READ_COMMITTED,
                        fresh -> new Offsets(kafka).at(fresh, new Position.Start(), Isolation.READ_COMMITTED),
                        skipped -> {});
            }
            member.poll(this::accept);
            succeeded();
        }

        private boolean accept(TopicPartition partition, Record record) {
            Objects.requireNonNull(partitions.get(partition))
                    .reading
                    .accept(record.offset(), Objects.requireNonNullElse(record.valueText(), ""));
            return true;
        }

        @Override
        void end() {
            if (member != null) {
                member.close();
            }
        }
    }
}

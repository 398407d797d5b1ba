package io.flotilla.broker.group.consumer;

import static io.flotilla.broker.group.consumer.ConsumerBed.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.consumer.ConsumerBed.Client;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compaction leaves records in an order that never happened: two owners of a partition, or a tombstone of nothing. */
class CompactedReplayTest {
    private static final Timers NO_TIMERS = new Timers() {
        @Override
        public void schedule(Object key, long delayMs, Supplier<? extends Outcome<?>> command) {}

        @Override
        public void execute(Supplier<? extends Outcome<?>> command) {}

        @Override
        public void cancel(Object key) {}
    };

    private final ConsumerBed bed = new ConsumerBed();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aRandomlyCompactedLogGivesTheSameGroups(long seed) {
        Random random = new Random(seed);
        List<Client> clients = List.of(bed.client("a"), bed.client("b"), bed.staticClient("c", "one"));
        ClassicClient classic = new ClassicClient(bed, "old");
        for (int step = 0; step < 120; step++) {
            act(random, clients.get(random.nextInt(clients.size())), classic);
            List<Object> expected = replay(bed.partition.records());
            assertThat(replay(compact(bed.partition.records(), random)))
                    .as("step %d", step)
                    .isEqualTo(expected);
        }
    }

    private void act(Random random, Client client, ClassicClient classic) {
        switch (random.nextInt(12)) {
            case 0, 1 -> client.leave(client.instanceId == null ? -1 : -2);
            case 2 -> client.regex = random.nextBoolean() ? "t.*" : "";
            case 3 -> bed.commit(client.id, client.epoch, 0);
            case 4 -> bed.loop.advance(random.nextInt(ConsumerBed.SESSION_MS));
            case 5 -> classic.id = classic.rejoin(true) == ErrorCode.UNKNOWN_MEMBER_ID ? "" : classic.id;
            case 6 -> bed.ask(machine -> machine.delete(GROUP));
            case 7 -> bed.settle(client);
            default -> client.beat();
        }
    }

    /** Drops overwritten records at random, and tombstones that are all that is left of their key. */
    private static List<Record> compact(List<Record> log, Random random) {
        Map<ByteBuf, Long> newest = new HashMap<>();
        log.forEach(record -> newest.put(record.key(), record.offset()));
        int keptPercent = random.nextBoolean() ? 0 : random.nextInt(50);
        Set<ByteBuf> keptKeys = new HashSet<>();
        List<Record> kept = new ArrayList<>();
        for (Record record : log) {
            boolean needed = newest.get(record.key()) == record.offset()
                    && (record.value() != null || keptKeys.contains(record.key()));
            if (needed || random.nextInt(100) < keptPercent) {
                kept.add(record);
                keptKeys.add(record.key());
            }
        }
        return kept;
    }

    /** Returns the groups, their offsets and the holders of each partition. */
    private List<Object> replay(List<Record> log) {
        GroupMachine machine = bed.newMachine(NO_TIMERS);
        log.forEach(machine::replay);
        machine.loaded();
        List<Object> facts = new ArrayList<>(List.of(machine.list().response()));
        // An offset's distance from the previous commit is not stored, so compaction may change it.
        machine.fetchAll(GROUP, false)
                .response()
                .forEach((topic, offsets) -> offsets.forEach((partition, offset) -> facts.add(List.of(
                        topic,
                        partition,
                        offset.offset(),
                        offset.leaderEpoch(),
                        offset.metadata(),
                        offset.commitTimestamp(),
                        offset.expireTimestamp(),
                        offset.topicId(),
                        offset.origin()))));
        ConsumerGroups groups = machine.type(ConsumerGroups.class);
        if (groups.contains(GROUP)) {
            Roster<ConsumerState, ConsumerMember, PartitionId> group = groups.group(GROUP);
            facts.addAll(List.of(groups.describe(GROUP).response(), group.state(), group.members()));
            group.members().keySet().forEach(member -> facts.add(group.progress(member)));
            for (int number = 0; number < bed.topic.partitions(); number++) {
                List<String> holders = group.otherHolders("", new PartitionId(bed.topic.id(), number));
                assertThat(holders).hasSizeLessThan(2);
                facts.add(holders);
            }
        }
        return facts;
    }
}

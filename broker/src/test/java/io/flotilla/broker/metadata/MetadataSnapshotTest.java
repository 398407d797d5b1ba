package io.flotilla.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterProducerIdsRecord;
import io.flotilla.wire.message.ClusterSnapshot;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Snapshots in a metadata log: they restore the state exactly, and they are written when they are due. */
class MetadataSnapshotTest {
    private static final int SEEDS = 40;
    private static final int CHANGES = 200;

    /** A metadata log with the loader of its leader. */
    private static final class Log {
        final List<Record> records = new ArrayList<>();
        final MetadataLoader leader = new MetadataLoader();
        long nowMs;

        static Log random(long seed) {
            Log log = new Log();
            RandomChanges changes = new RandomChanges(seed);
            for (int i = 0; i < CHANGES; i++) {
                log.append(changes.next(log.leader.state()));
            }
            return log;
        }

        void append(Message message) {
            appendAll(List.of(RecordType.encode(message)));
        }

        void appendAll(List<MachineRecord> appended) {
            for (MachineRecord each : appended) {
                Record record = record(records.size(), nowMs, each.key(), each.value());
                records.add(record);
                leader.replay(record);
            }
        }

        void snapshot() {
            appendAll(leader.snapshot());
        }

        MetadataLoader replay(MetadataLoader loader, long from, long to) {
            records.subList((int) from, (int) to).forEach(loader::replay);
            return loader;
        }

        MetadataLoader replayFrom(long start) {
            return replay(new MetadataLoader(), start, records.size());
        }
    }

    @Test
    void aSnapshotAndItsTailGiveTheStateOfAFullReplay() {
        int longest = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            RandomChanges changes = new RandomChanges(seed);
            Log log = new Log();
            List<Long> starts = new ArrayList<>();
            for (int i = 0; i < CHANGES; i++) {
                log.append(changes.next(log.leader.state()));
                if (random.nextInt(20) == 0) {
                    List<MachineRecord> parts = log.leader.snapshot();
                    // Half of the leaders fail on the way.
                    int written = random.nextBoolean() ? parts.size() : random.nextInt(parts.size());
                    if (written == parts.size()) {
                        starts.add((long) log.records.size());
                    }
                    log.appendAll(parts.subList(0, written));
                    longest = Math.max(longest, parts.size());
                }
            }
            MetadataState full = new MetadataState();
            log.records.forEach(full::replay);
            for (long start : starts) {
                // A follower has read some of the old log, and then finds that the log starts at or before the
                // snapshot.
                long read = random.nextLong(start + 1);
                MetadataLoader follower = log.replay(new MetadataLoader(), 0, read);
                log.replay(follower, random.nextLong(read, start + 1), log.records.size());
                assertThat(fields(follower.state())).as("seed %d", seed).isEqualTo(fields(full));
                assertThat(fields(log.replayFrom(start).state()))
                        .as("seed %d", seed)
                        .isEqualTo(fields(full));
                assertThat(follower.snapshotOffset()).isEqualTo(starts.get(starts.size() - 1));
            }
        }
        assertThat(longest).isGreaterThan(3);
    }

    /** The next two tests make sure that this one sees every field in use. */
    @Test
    void aSnapshotRestoresEveryField() {
        for (int seed = 0; seed < SEEDS; seed++) {
            MetadataState state = Log.random(seed).leader.state();
            assertThat(fields(
                            new MetadataSnapshot.Reader(SnapshotParts.join(MetadataSnapshot.write(state)), state.offset)
                                    .read(Integer.MAX_VALUE)))
                    .as("MetadataSnapshot must restore all of MetadataState (seed %d)", seed)
                    .containsExactlyEntriesOf(fields(state));
        }
    }

    @Test
    void theRandomChangesVaryEveryFieldOfTheState() {
        Map<String, Set<Object>> values = new TreeMap<>();
        collect(new MetadataState(), values);
        for (int seed = 0; seed < SEEDS; seed++) {
            collect(Log.random(seed).leader.state(), values);
        }
        assertThat(values.keySet().stream().filter(field -> values.get(field).size() < 2))
                .as("fields that never change: set them in RandomChanges, and restore them in MetadataSnapshot")
                .isEmpty();
        assertThat(values).containsKeys("MetadataState.disks", "Absence.left", "Founding.faithful");
    }

    @Test
    void theRandomChangesAndTheirSnapshotUseEveryRecordType() {
        Log log = Log.random(0);
        log.snapshot();
        List<Record> used = new ArrayList<>(log.records);
        ClusterSnapshot.read(SnapshotParts.join(MetadataSnapshot.write(log.leader.state())), (short) 0)
                .entries()
                .forEach(entry -> used.add(record(0, 0, entry.key(), entry.value())));
        IntStream.range(1, 5).forEach(seed -> used.addAll(Log.random(seed).records));
        assertThat(Arrays.stream(RecordType.values())
                        .filter(type -> used.stream().noneMatch(type::matches)))
                .as("record types to add to RandomChanges")
                .isEmpty();
    }

    @Test
    void afterAGapTheOldStateStaysUntilTheSnapshotIsComplete() {
        Log log = Log.random(1);
        log.append(new ClusterConfigRecord(ConfigResource.BROKER, "", "long", "v".repeat(20_000)));
        int start = log.records.size();
        log.snapshot();
        int end = log.records.size();
        MetadataLoader follower = log.replay(new MetadataLoader(), 0, 10);
        Map<String, Object> before = fields(follower.state());
        log.replay(follower, start, end - 1);
        assertThat(fields(follower.state())).isEqualTo(before);
        assertThat(follower.snapshotOffset()).isEqualTo(-1);
        log.replay(follower, end - 1, end);
        assertThat(fields(follower.state())).isEqualTo(fields(log.leader.state()));
    }

    @Test
    void largeSnapshotsAreReadInStepsAndLaterRecordsWaitForThem() {
        Log log = Log.random(1);
        IntStream.range(0, 3_500)
                .forEach(i -> log.append(new ClusterConfigRecord(ConfigResource.GROUP, "g" + i, "a", "old")));
        MetadataLoader loader = new MetadataLoader();
        for (int round = 0; round < 2; round++) {
            log.append(new ClusterConfigRecord(ConfigResource.GROUP, "dropped" + round, "a", "b"));
            int start = log.records.size();
            log.snapshot();
            log.append(new ClusterConfigRecord(ConfigResource.GROUP, "g3499", "a", "new" + round));
            log.records.subList(start, log.records.size()).forEach(loader::replayInSteps);
        }
        int steps = 0;
        for (; loader.hasSteps(); steps++) {
            loader.step();
        }

        assertThat(steps).isGreaterThanOrEqualTo(7);
        assertThat(fields(loader.state())).isEqualTo(fields(log.leader.state()));
    }

    @Test
    void twoReadersOfOneLogGiveTheStateOfOne() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Log log = Log.random(seed);
            int start = log.records.size();
            log.snapshot();
            log.append(new ClusterProducerIdsRecord(7));
            MetadataLoader shared = new MetadataLoader();
            int[] next = {start, start};
            while (next[0] < log.records.size()) {
                int reader = next[1] < log.records.size() ? random.nextInt(2) : 0;
                Consumer<Record> replay = reader == 0 ? shared::replay : shared::replayInSteps;
                replay.accept(log.records.get(next[reader]++));
            }
            assertThat(fields(shared.state())).as("seed %d", seed).isEqualTo(fields(log.leader.state()));
        }
    }

    @Test
    void aRecordThatFailsForOneReaderFailsForTheOther() {
        MetadataLoader shared = new MetadataLoader();
        Record unknown = record(0, 0, new byte[] {0, 99}, new byte[2]);
        assertThatIllegalStateException().isThrownBy(() -> shared.replayInSteps(unknown));
        assertThatIllegalStateException().isThrownBy(() -> shared.replay(unknown));
    }

    @Test
    void theLeaderSharesWhatIsCommittedAndKeepsWhatIsNot() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            RandomChanges changes = new RandomChanges(seed);
            Log log = new Log();
            MetadataLoader committed = new MetadataLoader();
            MetadataState expected = new MetadataState();
            LeaderMetadata leader = new LeaderMetadata(committed);
            leader.loaded();
            for (int i = 0; i < CHANGES; i++) {
                int from = log.records.size();
                if (random.nextInt(30) == 0) {
                    log.appendAll(leader.loader().snapshot());
                } else {
                    log.append(changes.next(log.leader.state()));
                }
                log.records.subList(from, log.records.size()).forEach(leader::replay);
                assertThat(fields(leader.loader().state())).as("seed %d", seed).isEqualTo(fields(log.leader.state()));
                if (random.nextInt(4) == 0) {
                    int read = (int) expected.offset + 1;
                    for (Record record : log.records.subList(read, random.nextInt(read, log.records.size() + 1))) {
                        committed.replay(record);
                        expected.replay(record);
                    }
                }
            }
            assertThat(fields(committed.state())).as("seed %d", seed).isEqualTo(fields(expected));
            log.replay(committed, expected.offset + 1, log.records.size());
            leader.shareCommitted();
            assertThat(leader.loader().state().topicsByName).isSameAs(committed.state().topicsByName);
            assertThat(leader.loader().state().acls).isSameAs(committed.state().acls);
            assertThat(leader.loader().snapshotOffset()).isEqualTo(log.leader.snapshotOffset());
        }
    }

    @Test
    void aSnapshotIsDueOnceTheChangesOutweighTheLimitAndTheLastSnapshot() {
        Log log = new Log();
        log.snapshot();
        assertThat(changesUntilDue(log, 8_000)).isBetween(90, 110);
        log.append(new ClusterConfigRecord(ConfigResource.BROKER, "", "long", "v".repeat(32_000)));
        log.snapshot();
        assertThat(changesUntilDue(log, 8_000)).isBetween(390, 420);
    }

    @Test
    void aSnapshotIsDueOnceTheFirstChangeIsOld() {
        Log log = new Log();
        log.snapshot();
        assertThat(log.leader.isSnapshotDue(1, 1, 9_000)).as("without changes").isFalse();
        log.nowMs = 10_000;
        log.append(new ClusterProducerIdsRecord(1));
        log.nowMs = 10_900;
        log.append(new ClusterProducerIdsRecord(2));
        assertThat(log.leader.isSnapshotDue(1 << 20, 1_000, 10_999)).isFalse();
        assertThat(log.leader.isSnapshotDue(1 << 20, 1_000, 11_000)).isTrue();
        assertThat(log.leader.isSnapshotDue(1 << 20, 0, 11_000)).isFalse();
    }

    private static int changesUntilDue(Log log, long maxBytes) {
        int changes = 0;
        while (changes < 1_000 && !log.leader.isSnapshotDue(maxBytes, 0, 0)) {
            log.append(new ClusterProducerIdsRecord(++changes));
        }
        return changes;
    }

    private static Record record(long offset, long timestamp, byte[] key, byte[] value) {
        return new Record(offset, timestamp, Unpooled.wrappedBuffer(key), Unpooled.wrappedBuffer(value), List.of());
    }

    /** Notes the values that the fields of the state have, and those of all records within it. */
    private static void collect(Object object, Map<String, Set<Object>> values) {
        if (object instanceof Map<?, ?> map) {
            collect(map.keySet(), values);
            collect(map.values(), values);
        } else if (object instanceof Collection<?> collection) {
            collection.forEach(element -> collect(element, values));
        } else if (object instanceof MetadataState
                || (object != null && object.getClass().isRecord())) {
            fields(object).forEach((name, value) -> {
                if (values.computeIfAbsent(name, key -> new HashSet<>()).add(value)) {
                    collect(value, values);
                }
            });
        }
    }

    /** Returns all fields of an object, as values that {@code equals} compares. */
    private static Map<String, Object> fields(Object object) {
        Map<String, Object> fields = new TreeMap<>();
        for (Field field : object.getClass().getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers())) {
                fields.put(object.getClass().getSimpleName() + "." + field.getName(), comparable(read(field, object)));
            }
        }
        return fields;
    }

    private static Object read(Field field, Object object) {
        try {
            field.setAccessible(true);
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    private static Object comparable(Object value) {
        return value instanceof ReplicaCounts counts
                ? IntStream.range(0, 9)
                        .mapToObj(broker -> List.of(counts.leaders(broker), counts.replicas(broker)))
                        .toList()
                : value;
    }
}

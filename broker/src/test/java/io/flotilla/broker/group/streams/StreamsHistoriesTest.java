package io.flotilla.broker.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.ListedGroup;
import io.flotilla.broker.group.streams.StreamsBed.Member;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.StreamsGroupDescribeResponse;
import io.flotilla.wire.record.Record;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random histories of joins, departures, warm-ups, lost responses and failovers, and their logs after compaction. */
class StreamsHistoriesTest {
    private static final long END = 1_000_000;
    private static final int TASKS = 8;

    private final StreamsBed bed = new StreamsBed();
    private final List<Member> members = IntStream.range(0, StreamsBed.MAX_SIZE)
            .mapToObj(i -> bed.member("member-" + i, "process-" + i % 3))
            .toList();

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Boolean.getBoolean("flotilla.full") ? 6 : 2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noTaskIsActiveTwiceOrTwiceInAProcessAndCompactionChangesNothing(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        bed.configure("streams.session.timeout.ms", 60_000);
        bed.configure("streams.task.offset.interval.ms", 15_000);
        bed.changelogEnd = END;
        for (String topic : List.of("in", "log")) {
            bed.deleteTopic(topic);
            bed.createTopic(topic, TASKS);
        }
        bed.settle(members.get(0));
        members.get(0).upload(TopologyUploadsTest.writingTo("out"));
        members.get(1).instanceId = "static";
        boolean warmedUp = false;
        for (int step = 0; step < 500; step++) {
            act(members.get(random.nextInt(members.size())), random);
            assertExclusive();
            warmedUp |= members.stream()
                    .anyMatch(member -> !member.partitions(TaskCopy.Role.WARMUP).isEmpty());
            if (step % 25 == 0) {
                assertSameAfterLoading(
                        compacted(random.nextInt(bed.partition.records().size() + 1), random));
            }
        }
        // No member reports any more, so the remaining warm-ups must time out.
        for (int round = 0; round < 80; round++) {
            members.forEach(this::heartbeat);
            bed.loop.advance(5000);
            assertExclusive();
        }
        assertThat(warmedUp).isTrue();
        assertThat(members).allSatisfy(member -> {
            assertThat(member.partitions(TaskCopy.Role.WARMUP)).isEmpty();
            assertThat(member.partitions(TaskCopy.Role.ACTIVE)).hasSizeBetween(1, 2);
        });
        assertThat(bed.describe().groupState()).isEqualTo("Stable");
        assertThat(members.stream().flatMap(member -> member.partitions(TaskCopy.Role.ACTIVE).stream()))
                .containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7);
    }

    @Test
    void offsetsThatComeFirstDoNotMakeTheGroupClassic() {
        Member member = members.get(0);
        bed.settle(member);
        member.commit(member.epoch, 0, 5);
        member.leave();
        bed.settle(members.get(1));
        List<MachineRecord> log = new ArrayList<>(compacted(Integer.MAX_VALUE, new SplittableRandom(0)));
        log.sort((left, right) -> Byte.compare(left.key()[1], right.key()[1]));

        assertThat(log.get(0).key()[1]).as("the type of an offset's record").isEqualTo((byte) 1);
        assertSameAfterLoading(log);
    }

    private void act(Member member, SplittableRandom random) {
        switch (random.nextInt(24)) {
            case 0, 1 -> {
                if (member.epoch > 0) {
                    orRejoin(member, member::leave);
                }
            }
            case 2 -> member.reset();
            case 3, 4 -> orRejoin(member, () -> member.send(member.request()));
            case 5 -> bed.failOver();
            case 6 -> bed.configure("streams.num.standby.replicas", random.nextInt(3));
            case 7, 8 -> member.commit(member.epoch, random.nextInt(StreamsBed.PARTITIONS), random.nextInt(100));
            case 9, 10, 11 -> bed.loop.advance(random.nextInt(1000));
            case 12 -> member.offsets = Map.of(random.nextInt(TASKS), random.nextBoolean() ? END : 0);
            case 13 -> {
                if (member.instanceId != null && member.epoch > 0) {
                    orRejoin(member, () -> member.send(member.request().memberEpoch(-2)));
                    member.reset();
                }
            }
            default -> heartbeat(member);
        }
    }

    private void heartbeat(Member member) {
        orRejoin(member, member::heartbeat);
    }

    private static void orRejoin(Member member, Runnable request) {
        try {
            request.run();
        } catch (CoordinatorException refusal) {
            assertThat(refusal.error()).isIn(ErrorCode.FENCED_MEMBER_EPOCH, ErrorCode.UNKNOWN_MEMBER_ID);
            member.reset();
        }
    }

    /** Checks what the members that have not been removed believe they own. */
    private void assertExclusive() {
        List<String> present =
                bed.describe().members().stream().map(each -> each.memberId()).toList();
        List<String> claims = new ArrayList<>();
        for (Member member : members) {
            for (TaskCopy copy : present.contains(member.id) ? member.owned : List.<TaskCopy>of()) {
                claims.add(copy.task() + " in " + member.processId);
                if (copy.role() == TaskCopy.Role.ACTIVE) {
                    claims.add(copy.task() + " active");
                }
            }
        }
        assertThat(claims).doesNotHaveDuplicates();
    }

    /** Below {@code end}, keeps the last record of each key, or only perhaps if that is a tombstone. */
    private List<MachineRecord> compacted(int end, SplittableRandom random) {
        List<Record> log = bed.partition.records();
        Map<ByteBuf, Integer> last = new HashMap<>();
        for (int i = 0; i < Math.min(end, log.size()); i++) {
            last.put(log.get(i).key(), i);
        }
        List<MachineRecord> kept = new ArrayList<>();
        for (int i = 0; i < log.size(); i++) {
            Record record = log.get(i);
            if (i >= end || (last.get(record.key()) == i && (record.value() != null || random.nextBoolean()))) {
                kept.add(new MachineRecord(
                        ByteBufUtil.getBytes(record.key()),
                        record.value() == null ? null : ByteBufUtil.getBytes(record.value())));
            }
        }
        return kept;
    }

    /** Leaves out the reported offsets, which no record holds. */
    private static String stored(StreamsGroupDescribeResponse.Group group) {
        return group.toString().replaceAll("taskOffsets=.*?taskEndOffsets", "");
    }

    private void assertSameAfterLoading(List<MachineRecord> log) {
        StreamsBed loaded = bed.loading(log);
        assertThat(stored(loaded.describe())).isEqualTo(stored(bed.describe()));
        List<ListedGroup> listed = loaded.ask(GroupMachine::list);
        assertThat(listed).hasSize(1).isEqualTo(bed.ask(GroupMachine::list));
        for (int partition = 0; partition < StreamsBed.PARTITIONS; partition++) {
            assertThat(loaded.committed(partition)).isEqualTo(bed.committed(partition));
        }
    }
}

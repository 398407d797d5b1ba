package io.flotilla.broker.group;

import static io.flotilla.broker.group.GroupBed.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.CommitCommand.OffsetToCommit;
import io.flotilla.broker.group.GroupBed.Client;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.classic.Protocol;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.internaltopic.TestLogs;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerProtocolAssignment;
import io.flotilla.wire.message.ConsumerProtocolSubscription;
import io.flotilla.wire.message.FirstOffsets;
import io.flotilla.wire.message.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A classic group with one consumer at a time. Topic {@code t} has three partitions: the first has 10 records, and the others none. */
final class StartBed {
    final GroupBed bed = new GroupBed();
    final TestMetadata metadata = new TestMetadata();
    final TestLogs logs = new TestLogs(metadata);
    Client member;

    StartBed() {
        this(FormatGate.GROUP_STARTS.since());
    }

    StartBed(int formatVersion) {
        metadata.subscribe(image -> bed.image = image);
        metadata.setFormatVersion(formatVersion);
        metadata.addTopic("t", 3);
        logs.append("t", 0, 10);
        bed.logs = logs.bounds();
        failOver();
    }

    /** Starts a consumer, which gets all partitions of its topics. */
    void start(String... topics) {
        member = bed.client("");
        rejoin(topics);
    }

    /** Lets the running consumer subscribe again, as it does when it finds a topic or a partition. */
    void rejoin(String... topics) {
        var subscription =
                ConsumerProtocolSubscription.builder().topics(List.of(topics)).build();
        member.protocols = List.of(new Protocol("range", encode(subscription)));
        var joined = member.join();
        bed.loop.advance(GroupBed.DELAY_MS);
        member.joined(joined);
        var assignment = ConsumerProtocolAssignment.builder()
                .assignedPartitions(Arrays.stream(topics)
                        .filter(topic -> bed.image.topic(topic) != null)
                        .map(topic -> new ConsumerProtocolAssignment.TopicPartition(topic, numbers(topic)))
                        .toList())
                .build();
        assertThat(member.sync(Map.of(member.id, encode(assignment)))).isCompleted();
        bed.loop.advance(1);
    }

    void stop() {
        assertThat(member.leave()).isEqualTo(ErrorCode.NONE);
        bed.loop.advance(1);
    }

    /** The consumer dies, and the coordinator notices. */
    void crash() {
        bed.loop.advance(2L * GroupBed.SESSION_MS);
    }

    void failOver() {
        bed.failOver();
        bed.loop.advance(1);
    }

    /** Lets time pass while the consumer sends heartbeats. */
    void runFor(long ms) {
        for (long passedMs = 0; passedMs < ms; passedMs += GroupBed.SESSION_MS / 2) {
            bed.loop.advance(GroupBed.SESSION_MS / 2);
            assertThat(member.heartbeat()).isEqualTo(ErrorCode.NONE);
        }
    }

    void commit(String topic, int partition, long offset) {
        commit(member.identity(), member.generation, topic, partition, offset);
    }

    /** Commits as a consumer that chooses its own partitions. */
    void commitAlone(String topic, int partition, long offset) {
        commit(new MemberIdentity("", null), -1, topic, partition, offset);
    }

    void setFirstOffset(String topic, int partition, long offset) {
        commit(new MemberIdentity(FirstOffsets.MEMBER_ID, null), -1, topic, partition, offset);
    }

    private void commit(MemberIdentity who, int generation, String topic, int partition, long offset) {
        var offsets = List.of(new OffsetToCommit(partition(topic, partition), offset, -1, ""));
        assertThat(bed.commit(new CommitCommand(GROUP, who, generation, -1, false, offsets)))
                .containsOnly(ErrorCode.NONE);
    }

    /** Returns the offsets that OffsetFetch gives for all partitions of a topic, without those in which it follows its reset policy. */
    Map<Integer, Long> fetch(String topic) {
        List<CommittedOffset> found = bed.ask(machine -> machine.fetch(GROUP, partitions(topic), true));
        Map<Integer, Long> offsets = new TreeMap<>();
        numbers(topic).stream()
                .filter(number -> found.get(number) != null)
                .forEach(number -> offsets.put(number, found.get(number).offset()));
        return offsets;
    }

    /** Returns what tools see in a topic. */
    Map<Integer, Long> listed(String topic) {
        Map<Integer, Long> offsets = new TreeMap<>();
        bed.ask(machine -> machine.fetchAll(GROUP, false))
                .getOrDefault(topic, new TreeMap<>())
                .forEach((number, offset) -> offsets.put(number, offset.offset()));
        return offsets;
    }

    List<TopicPartition> partitions(String topic) {
        return numbers(topic).stream().map(number -> partition(topic, number)).toList();
    }

    TopicPartition partition(String topic, int number) {
        return new TopicPartition(topic, bed.image.topic(topic).id(), number);
    }

    private List<Integer> numbers(String name) {
        TopicInfo topic = bed.image.topic(name);
        return IntStream.range(0, topic.partitions()).boxed().toList();
    }

    private static byte[] encode(Message message) {
        ByteBuf out = Unpooled.buffer().writeShort(0);
        message.write(out, (short) 0);
        return ByteBufUtil.getBytes(out);
    }
}

package io.flotilla.itests.differential.groups;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.groups.Group.Kind;
import io.flotilla.itests.differential.steps.Topics;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Two members of a new share group fetch and acknowledge the records of one partition. A fetch that asks for records follows a produce, so
 * it never waits. Used for one step.
 */
final class QueueScript {
    private static final byte ACCEPT = 1;
    private static final byte RELEASE = 2;
    private static final byte REJECT = 3;
    private static final byte RENEW = 4;
    private static final int CLOSE = -1;
    private static final String UNKNOWN_TOPIC = "an unknown topic id";

    private final Client client;
    private final Dice dice;
    private final Group group;
    private final String topic;
    private final Uuid topicId;
    private final List<Session> sessions = List.of(new Session("m1"), new Session("m2"));
    private long start;
    private long end;
    private boolean released;

    private static final class Session {
        final String memberId;
        /** The offsets that the member has locked. */
        final NavigableSet<Long> held = new TreeSet<>();

        int epoch;

        Session(String memberId) {
            this.memberId = memberId;
        }
    }

    /** Acknowledgements for a range of offsets. */
    private record Range(long first, long last, List<Byte> types) {}

    QueueScript(Client client) {
        this.client = client;
        this.dice = client.dice();
        this.group = Groups.of(client).fresh();
        this.topic = Topics.of(client).ensure(client.name("queue"));
        this.topicId = Topics.of(client).id(topic);
    }

    void run() {
        createGroup();
        fetch(sessions.get(0), true);
        client.condition(true, "records were delivered");
        for (int turn = dice.between(5, 14); turn > 0; turn--) {
            Session session = sessions.get(dice.oneOf(0, 0, 1));
            client.on(dice.chance(3) ? Client.GUEST : Client.ADMIN);
            switch (dice.between(0, 9)) {
                case 0 -> ShareSteps.describeOffsets(client, List.of(group), topic);
                case 1, 2, 3, 4 -> acknowledge(session, dice.mostly(session.epoch, session.epoch + 1, 0, -2));
                default -> fetch(session, false);
            }
        }
        // Last, since Kafka releases a closed session's records in the background.
        client.on(Client.ADMIN);
        acknowledge(sessions.get(0), CLOSE);
        send(sessions.get(1), fetchRequest(sessions.get(1)).setShareSessionEpoch(CLOSE), List.of());
        acknowledge(sessions.get(0), dice.oneOf(CLOSE, sessions.get(0).epoch));
    }

    private void createGroup() {
        start = produce();
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group.id);
        request.topics()
                .add(new AlterShareGroupOffsetsRequestTopic()
                        .setTopicName(topic)
                        .setPartitions(List.of(
                                new AlterShareGroupOffsetsRequestPartition().setStartOffset(start),
                                new AlterShareGroupOffsetsRequestPartition().setPartitionIndex(1))));
        client.send(request);
        group.add(Kind.SHARE, new Member("m1", "m1", null));
        group.members.get("m1").topics = List.of(topic);
        ShareSteps.stabilize(client, group);
    }

    /** Returns the batch's first offset. */
    private long produce() {
        SimpleRecord[] records = dice.times(dice.between(1, 4), () -> new SimpleRecord(1_000, null, new byte[] {1}))
                .toArray(SimpleRecord[]::new);
        var request = TransactionalWrites.produceRequest(
                client, topic, 0, MemoryRecords.withRecords(Compression.NONE, records));
        long first = client.quietly(request, ProduceResponseData.class)
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0)
                .baseOffset();
        end = first + records.length;
        return first;
    }

    private ShareFetchRequestData fetchRequest(Session session) {
        return new ShareFetchRequestData()
                .setGroupId(group.id)
                .setMemberId(session.memberId)
                .setShareSessionEpoch(session.epoch)
                .setMaxBytes(0);
    }

    private void fetch(Session session, boolean plain) {
        produce();
        boolean newer = client.version(ApiKeys.SHARE_FETCH) >= 2;
        var request = fetchRequest(session)
                .setMaxWaitMs(10_000)
                .setMinBytes(1)
                .setMaxBytes(1 << 20)
                .setBatchSize(dice.oneOf(1, 500))
                .setShareAcquireMode((byte) (dice.chance(40) && newer ? 1 : 0));
        List<Range> ranges = dice.chance(session.epoch == 0 ? 5 : 60) && !plain ? draw(session, newer) : List.of();
        // Kafka delivers released records in the batches of their first delivery, however many the member asks for.
        released |= ranges.stream().anyMatch(range -> range.types().contains(RELEASE));
        request.setMaxRecords(
                dice.chance(60) && (!released || request.shareAcquireMode() == 1) ? dice.oneOf(1, 3) : 500);
        if (ranges.stream().anyMatch(range -> range.types().contains(RELEASE))) {
            // Whether the same fetch gets them again depends on how soon the release is stored.
            request.setMaxRecords(0);
        }
        if (renews(ranges)) {
            request.setIsRenewAck(newer)
                    .setMaxWaitMs(0)
                    .setMinBytes(0)
                    .setMaxBytes(0)
                    .setMaxRecords(0);
        }
        Uuid pair = Topics.of(client).id(Topics.of(client).ensure(client.name("pair")));
        switch (plain || renews(ranges) ? -1 : dice.between(0, 24)) {
            case 0 -> request.setMaxBytes(0);
            case 1 -> request.setMaxRecords(0);
            case 2 -> request.setShareSessionEpoch(dice.oneOf(session.epoch + 1, -2));
            case 3 -> request.setMemberId(dice.oneOf(null, "", "m".repeat(37)));
            case 4 -> request.setGroupId(null);
            case 5 -> request.setIsRenewAck(newer);
            case 6 -> request.topics().add(fetchTopic(dice.mostly(pair, Topics.UNKNOWN_ID), -1, List.of()));
            case 7 -> request.topics().add(fetchTopic(pair, 99, List.of()));
            case 8 ->
                request.setForgottenTopicsData(List.of(new ShareFetchRequestData.ForgottenTopic()
                        .setTopicId(Topics.UNKNOWN_ID)
                        .setPartitions(List.of(0))));
            default -> {}
        }
        client.condition(!request.topics().isEmpty(), "an unknown partition");
        client.condition(request.topics().find(Topics.UNKNOWN_ID) != null, UNKNOWN_TOPIC);
        request.topics().add(fetchTopic(topicId, 0, ranges));
        send(session, request, ranges);
    }

    private static ShareFetchRequestData.FetchTopic fetchTopic(Uuid id, int partition, List<Range> ranges) {
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(id);
        topic.partitions()
                .add(new ShareFetchRequestData.FetchPartition()
                        .setPartitionIndex(partition)
                        .setAcknowledgementBatches(ranges.stream()
                                .map(range -> new ShareFetchRequestData.AcknowledgementBatch()
                                        .setFirstOffset(range.first())
                                        .setLastOffset(range.last())
                                        .setAcknowledgeTypes(range.types()))
                                .toList()));
        return topic;
    }

    private void send(Session session, ShareFetchRequestData request, List<Range> ranges) {
        var answer = client.start(request, client.version(ApiKeys.SHARE_FETCH))
                .masking(QueueScript::onlyNews)
                .await(ShareFetchResponseData.class);
        if (answer.errorCode() == 0) {
            session.epoch++;
            var own = answer.responses().find(topicId);
            for (var partition : own == null ? List.<ShareFetchResponseData.PartitionData>of() : own.partitions()) {
                settle(session, partition.acknowledgeErrorCode(), ranges);
                partition
                        .acquiredRecords()
                        .forEach(range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                                .forEach(session.held::add));
            }
        }
    }

    private void acknowledge(Session session, int epoch) {
        boolean newer = client.version(ApiKeys.SHARE_ACKNOWLEDGE) >= 2;
        List<Range> ranges = draw(session, newer);
        released |= ranges.stream().anyMatch(range -> range.types().contains(RELEASE));
        var asked = new ShareAcknowledgeRequestData.AcknowledgeTopic()
                .setTopicId(dice.chance(1) ? Topics.UNKNOWN_ID : topicId);
        client.condition(!asked.topicId().equals(topicId), UNKNOWN_TOPIC);
        asked.partitions()
                .add(new ShareAcknowledgeRequestData.AcknowledgePartition()
                        .setAcknowledgementBatches(ranges.stream()
                                .map(range -> new ShareAcknowledgeRequestData.AcknowledgementBatch()
                                        .setFirstOffset(range.first())
                                        .setLastOffset(range.last())
                                        .setAcknowledgeTypes(range.types()))
                                .toList()));
        var request = new ShareAcknowledgeRequestData()
                .setGroupId(group.id)
                .setMemberId(session.memberId)
                .setShareSessionEpoch(epoch)
                .setIsRenewAck(dice.chance(90) && renews(ranges) && newer);
        request.topics().add(asked);
        var answer = client.start(request, client.version(ApiKeys.SHARE_ACKNOWLEDGE))
                .masking(Masks::defaultEpochs)
                .await(ShareAcknowledgeResponseData.class);
        if (answer.errorCode() == 0) {
            session.epoch++;
            answer.responses()
                    .forEach(each -> settle(session, each.partitions().get(0).errorCode(), ranges));
        }
    }

    /** Draws a run of the member's offsets; sometimes another member's, or a malformed one. */
    private List<Range> draw(Session session, boolean mayRenew) {
        NavigableSet<Long> held = dice.mostly(session, sessions.get(0), sessions.get(1)).held;
        if (held.isEmpty()) {
            long offset = dice.mostly(start, end + 5);
            client.condition(offset > end, "an offset that was never delivered");
            return List.of(new Range(offset, offset, List.of(ACCEPT)));
        }
        long first = dice.chance(70) ? held.first() : held.last();
        long last = first;
        while (held.contains(last + 1) && dice.chance(75)) {
            last++;
        }
        int count = dice.chance(60) ? 1 : (int) (last - first + 1);
        Range range = new Range(
                first,
                last,
                dice.times(
                        count,
                        () -> dice.oneOf(0, 1, 1, 1, 2, 2, 3, mayRenew ? 4 : 1).byteValue()));
        return dice.mostly(
                List.of(range),
                List.of(new Range(first, last, List.of())),
                List.of(new Range(first, last, List.of(dice.oneOf(-1, 4, 5).byteValue()))),
                List.of(new Range(first, first, List.of(ACCEPT, ACCEPT))),
                List.of(new Range(last + 1, first, List.of(ACCEPT))),
                List.of(new Range(last + 1, last + 1, List.of(ACCEPT)), range));
    }

    private static boolean renews(List<Range> ranges) {
        return ranges.stream().anyMatch(range -> range.types().contains(RENEW));
    }

    private void settle(Session session, short error, List<Range> ranges) {
        for (Range range : error == 0 ? ranges : List.<Range>of()) {
            client.condition(range.types().contains(REJECT), "a record was rejected");
            for (long offset = range.first(); offset <= range.last(); offset++) {
                if (range.types().get(range.types().size() == 1 ? 0 : (int) (offset - range.first())) != RENEW) {
                    session.held.remove(offset);
                }
            }
        }
    }

    /** Keeps what a consumer acts on: errors, each acquired offset with its delivery count, and the batches that hold those offsets. */
    private static void onlyNews(JsonNode response) {
        Masks.defaultEpochs(response);
        for (JsonNode topic : response.path("responses")) {
            for (JsonNode partition : topic.path("partitions")) {
                NavigableMap<Long, Integer> deliveries = new TreeMap<>();
                for (JsonNode range : partition.path("acquiredRecords")) {
                    LongStream.rangeClosed(
                                    range.get("firstOffset").asLong(),
                                    range.get("lastOffset").asLong())
                            .forEach(offset -> deliveries.put(
                                    offset, range.get("deliveryCount").asInt()));
                }
                ((ObjectNode) partition).put("acquiredRecords", deliveries.toString());
                removeIf(
                        partition.path("records"),
                        batch -> deliveries
                                .subMap(
                                        batch.get("baseOffset").asLong(),
                                        batch.get("lastOffset").asLong() + 1)
                                .isEmpty());
            }
            removeIf(
                    topic.path("partitions"),
                    partition -> partition.get("acquiredRecords").asText().equals("{}")
                            && partition.get("errorCode").asText().equals("NONE")
                            && partition.get("acknowledgeErrorCode").asText().equals("NONE"));
        }
        removeIf(response.path("responses"), topic -> topic.path("partitions").isEmpty());
    }

    private static void removeIf(JsonNode array, Predicate<JsonNode> test) {
        for (Iterator<JsonNode> each = array.iterator(); each.hasNext(); ) {
            if (test.test(each.next())) {
                each.remove();
            }
        }
    }
}

package io.flotilla.itests.differential.steps;

import static io.flotilla.itests.differential.client.StepKind.reading;
import static io.flotilla.itests.differential.client.StepKind.writing;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Reads records, offsets and epochs, and deletes records. */
public final class FetchSteps implements Family {
    /** Marks a fetch whose limits allow more than one batch. */
    public static final String ROOM_FOR_MORE = "a limit above one batch";

    static final StepKind FETCH = reading("fetch", 6, FetchSteps::fetchOnce);

    private static final int MIB = 1 << 20;

    private static final class Session {
        int id;
        int nextEpoch;
        int version;
    }

    @Override
    public String name() {
        return "fetch";
    }

    @Override
    public List<StepKind> kinds() {
        return List.of(
                FETCH,
                writing("fetch in a session", 8, FetchSteps::fetchInSession),
                reading("list offsets", 8, FetchSteps::listOffsets),
                reading("offsets for epochs", 3, FetchSteps::offsetsForEpochs),
                writing("delete records", 3, FetchSteps::deleteRecords),
                ProduceSteps.PRODUCE,
                AclSteps.GRANT);
    }

    @Override
    public void cleanUp(Client client) {
        endSession(client);
    }

    private static void endSession(Client client) {
        Session session = client.state(Session.class, Session::new);
        if (session.id != 0) {
            client.quietly(new FetchRequestData().setSessionId(session.id).setSessionEpoch(-1), ApiMessage.class);
        }
    }

    /** Kafka's first epoch is 0 and -1 means none, so -2 is its only stale one. Fetch takes that for none, too. */
    private static int currentEpoch(Client client) {
        int epoch = client.leaderEpoch();
        return client.dice().mostly(client.dice().oneOf(-1, epoch), epoch + 1, epoch == 0 ? -2 : epoch - 1);
    }

    private static long offset(Dice dice) {
        return dice.mostly(dice.oneOf(0, 0, 0, 1, 2, 3, 5), -1, -2, 1000);
    }

    private static FetchRequestData request(Client client, int version) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        return new FetchRequestData()
                .setMaxWaitMs(dice.mostly(0, 1, -1))
                .setMinBytes(dice.mostly(dice.oneOf(0, 1), -1, MIB))
                .setMaxBytes(dice.mostly(MIB, 1, 0))
                .setIsolationLevel((byte) dice.between(0, 1))
                .setRackId(dice.mostly("", "elsewhere"))
                .setTopics(dice.some(() -> {
                    String name = topics.usual();
                    var topic = new FetchRequestData.FetchTopic().setPartitions(dice.some(() -> partition(client)));
                    return version >= 13 ? topic.setTopicId(topics.id(name)) : topic.setTopic(name);
                }));
    }

    private static byte isolationLevel(Client client) {
        boolean unknown = client.dice().chance(2);
        client.condition(unknown, "an unknown isolation level");
        return unknown ? 2 : (byte) client.dice().between(0, 1);
    }

    private static FetchRequestData.FetchPartition partition(Client client) {
        Dice dice = client.dice();
        return new FetchRequestData.FetchPartition()
                .setPartition(Topics.of(client).partition())
                .setCurrentLeaderEpoch(dice.mostly(dice.oneOf(-1, client.leaderEpoch()), client.leaderEpoch() + 1, -2))
                .setFetchOffset(offset(dice))
                .setPartitionMaxBytes(dice.mostly(MIB, 1, 0));
    }

    /** Fetches without a session. Only this step sends what the brokers answer differently, since sessions remember answers. */
    private static void fetchOnce(Client client) {
        Dice dice = client.dice();
        int version = client.version(ApiKeys.FETCH);
        var request = request(client, version).setIsolationLevel(isolationLevel(client));
        var partitions = request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
        if (version >= 12 && dice.chance(15)) {
            partitions.forEach(partition -> partition.setLastFetchedEpoch(client.leaderEpoch() + dice.oneOf(0, 0, 1)));
            client.condition(true, "a last fetched epoch");
        } else if (dice.chance(5)) {
            request.setMaxBytes(dice.oneOf(MIB, -1));
            partitions.forEach(partition -> partition.setPartitionMaxBytes(dice.oneOf(MIB, -1)));
            client.condition(true, "a negative limit");
        }
        fetch(client.anyUser(), request, version);
    }

    private static FetchResponseData fetch(Client client, FetchRequestData request, int version) {
        boolean tight = request.maxBytes() <= 1 || limits(request).anyMatch(limit -> limit <= 1);
        client.condition(tight, "a limit below one batch");
        client.condition(
                request.maxBytes() > 1
                        && (request.sessionId() != 0 || limits(request).anyMatch(limit -> limit > 1)),
                ROOM_FOR_MORE);
        return client.start(request, version)
                .masking(json -> {
                    if (json.path("sessionId").asInt() != 0) {
                        ((ObjectNode) json).put("sessionId", "<id>");
                    }
                })
                .await(FetchResponseData.class);
    }

    private static IntStream limits(FetchRequestData request) {
        return request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToInt(FetchRequestData.FetchPartition::partitionMaxBytes);
    }

    private static void fetchInSession(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        Session session = client.state(Session.class, Session::new);
        int drawn = Math.max(7, client.version(ApiKeys.FETCH));
        boolean anew = dice.chance(15) || session.id == 0;
        int version = anew ? drawn : dice.mostly(session.version, drawn);
        var request = request(client, version).setSessionId(session.id);
        if (anew) {
            request.setSessionEpoch(0);
        } else {
            request.setSessionEpoch(dice.mostly(session.nextEpoch, session.nextEpoch + 1, -1, -2));
            request.setSessionId(dice.chance(97) || request.sessionEpoch() == -1 ? session.id : 0);
            request.setTopics(dice.chance(50) ? List.of() : request.topics());
            if (dice.chance(25)) {
                String name = topics.any();
                var forgotten = new FetchRequestData.ForgottenTopic().setPartitions(dice.some(topics::partition));
                request.setForgottenTopicsData(
                        List.of(version >= 13 ? forgotten.setTopicId(topics.id(name)) : forgotten.setTopic(name)));
                client.condition(fetches(request, forgotten), "a partition that is fetched and forgotten");
            }
        }
        client.condition(!anew, "in a session");
        FetchResponseData response = fetch(client, request, version);
        if (response.errorCode() == 0) {
            session.id = response.sessionId();
            session.nextEpoch = request.sessionEpoch() + 1;
            session.version = version;
        }
    }

    private static boolean fetches(FetchRequestData request, FetchRequestData.ForgottenTopic forgotten) {
        return request.topics().stream()
                .filter(topic -> topic.topic().equals(forgotten.topic())
                        && topic.topicId().equals(forgotten.topicId()))
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> forgotten.partitions().contains(partition.partition()));
    }

    private static void listOffsets(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var request = new ListOffsetsRequestData()
                .setReplicaId(dice.mostly(-1, -2))
                .setIsolationLevel(client.version(ApiKeys.LIST_OFFSETS) >= 2 ? isolationLevel(client) : 0)
                .setTimeoutMs(TopicSteps.TIMEOUT_MS)
                .setTopics(dice.some(() -> new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(topics.usual())
                        .setPartitions(dice.some(() -> new ListOffsetsRequestData.ListOffsetsPartition()
                                .setPartitionIndex(topics.partition())
                                .setCurrentLeaderEpoch(currentEpoch(client))
                                .setTimestamp(
                                        dice.chance(50)
                                                ? dice.between(-7, 0)
                                                : dice.mostly(
                                                        500L * dice.between(1, 14),
                                                        Long.MAX_VALUE,
                                                        Long.MIN_VALUE))))));
        boolean largest = request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> partition.timestamp() == -3);
        client.condition(largest, "the largest timestamp");
        client.condition(Topics.of(client).trimmed, "after DeleteRecords");
        client.anyUser().send(request);
    }

    private static void offsetsForEpochs(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var request = new OffsetForLeaderEpochRequestData().setReplicaId(dice.oneOf(-1, -2));
        request.topics()
                .addAll(dice.some(() -> new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                        .setTopic(topics.usual())
                        .setPartitions(dice.some(() -> new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition()
                                .setPartition(topics.partition())
                                .setCurrentLeaderEpoch(currentEpoch(client))
                                .setLeaderEpoch(dice.mostly(client.leaderEpoch(), client.leaderEpoch() + 1, -1))))));
        client.anyUser().send(request);
    }

    private static void deleteRecords(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        topics.trimmed = true;
        var request = new DeleteRecordsRequestData()
                .setTimeoutMs(TopicSteps.TIMEOUT_MS)
                .setTopics(dice.some(() -> new DeleteRecordsRequestData.DeleteRecordsTopic()
                        .setName(dice.chance(3) ? "__consumer_offsets" : topics.usual())
                        .setPartitions(dice.some(() -> new DeleteRecordsRequestData.DeleteRecordsPartition()
                                .setPartitionIndex(topics.partition())
                                .setOffset(offset(dice))))));
        client.anyUser().send(request);
    }
}

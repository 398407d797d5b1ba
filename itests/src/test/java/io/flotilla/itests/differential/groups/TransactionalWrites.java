package io.flotilla.itests.differential.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.groups.Group.Kind;
import io.flotilla.itests.differential.groups.Producer.Claim;
import io.flotilla.itests.differential.steps.FetchSteps;
import io.flotilla.itests.differential.steps.Topics;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Writes records, offsets and markers in transactions, and reads what they leave in the partitions. */
final class TransactionalWrites {
    private static final byte READ_COMMITTED = 1;

    private TransactionalWrites() {}

    /** Transactions have topics of their own. After records from 1970, a marker would start a segment, where Kafka ends a fetch. */
    private static String ledger(Client client) {
        return Topics.of(client).ensure(client.name(client.dice().oneOf("ledger", "ledger", "journal")));
    }

    static String usualTopic(Client client) {
        return client.dice().mostly(ledger(client), client.name("absent"), client.name("in valid"), "");
    }

    static void produce(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        Producer producer = Producer.usual(client);
        String topic = ledger(client);
        int partition = dice.oneOf(0, 0, 1);
        int version = producer.version(client, ApiKeys.PRODUCE, 12);
        if (dice.chance(85) && version < 12) {
            var added = new AddPartitionsToTxnTopicCollection();
            added.add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(List.of(partition)));
            client.send(TransactionSteps.addRequest(
                    producer.claim(), added, client.version(ApiKeys.ADD_PARTITIONS_TO_TXN), false));
        }
        // Kafka remembers the lowest sequence of the highest epoch that it tried to verify, and refuses batches above
        // it. So no
        // batch comes from a later epoch, and only an accepted one is repeated.
        Claim drawn = producer.claim(client);
        Claim claim = drawn.epoch() > producer.epoch ? producer.claim() : drawn;
        String key = claim.id() + " " + claim.epoch() + " " + topics.id(topic) + " " + partition;
        int next = producer.sequences.getOrDefault(key, 0);

        int sequence = dice.chance(5) && next > 0 ? next + 2 : next;
        var record = new SimpleRecord(System.currentTimeMillis(), new byte[] {1}, new byte[] {2});
        MemoryRecords records = dice.chance(96) || next == 0 || sequence != next || !claim.equals(producer.claim())
                ? MemoryRecords.withTransactionalRecords(
                        Compression.NONE, claim.id(), claim.epoch(), sequence, record, record)
                : MemoryRecords.withIdempotentRecords(
                        Compression.NONE, producer.id, producer.epoch, sequence, record, record);
        var request = produceRequest(client, topic, partition, records)
                .setTransactionalId(dice.chance(2) ? null : claim.transactionalId());
        var answer = client.anyUser().send(request, version, ProduceResponseData.class);
        if (answer.responses().iterator().next().partitionResponses().get(0).errorCode() == 0) {
            producer.sequences.put(key, sequence + 2);
            if (dice.chance(10)) {
                client.condition(true, "a repeated transactional batch");
                client.send(request, version, ApiMessage.class);
            }
        }
    }

    static ProduceRequestData produceRequest(Client client, String topic, int partition, MemoryRecords records) {
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setTopicId(Topics.of(client).id(topic))
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setIndex(partition)
                                .setRecords(records))));
        return request;
    }

    static void commitOffsets(Client client) {
        Dice dice = client.dice();
        Producer producer = Producer.usual(client);
        Group group = Groups.of(client).any(dice.oneOf(Kind.CLASSIC, Kind.CLASSIC, Kind.CONSUMER, Kind.STREAMS));
        int version = producer.version(client, ApiKeys.TXN_OFFSET_COMMIT, 5);
        if (dice.chance(85) && version < 5) {
            client.send(TransactionSteps.addOffsetsRequest(producer.claim(), group));
        }
        Claim claim = producer.claim(client);
        group.hadTransaction = true;
        Identity sender = version >= 3 ? group.sender(dice) : Identity.NONE;
        var request = new TxnOffsetCommitRequestData()
                .setTransactionalId(claim.transactionalId())
                .setProducerId(claim.id())
                .setProducerEpoch(claim.epoch())
                .setGroupId(group.id)
                .setMemberId(sender.memberId())
                .setGroupInstanceId(sender.instanceId())
                .setGenerationIdOrMemberEpoch(sender.epoch());
        for (OffsetSteps.TopicOffsets topic : OffsetSteps.draw(client)) {
            request.topics()
                    .add(new TxnOffsetCommitRequestTopic()
                            .setName(topic.topic())
                            .setTopicId(Topics.of(client).id(topic.topic()))
                            .setPartitions(topic.offsets().stream()
                                    .map(offset -> new TxnOffsetCommitRequestPartition()
                                            .setPartitionIndex(offset.partition())
                                            .setCommittedOffset(offset.offset())
                                            .setCommittedLeaderEpoch(offset.leaderEpoch())
                                            .setCommittedMetadata(offset.metadata()))
                                    .toList()));
        }
        client.anyUser().start(request, version).masking(Masks::byPartition).await(ApiMessage.class);
    }

    /** Never with a later epoch of the producer or the coordinator, which would refuse the coordinator's own markers for good. */
    static void writeMarkers(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        Producer producer = Producer.usual(client);
        var marker = new WriteTxnMarkersRequestData.WritableTxnMarker()
                .setProducerId(producer.id)
                .setProducerEpoch((short) Math.max(0, producer.epoch - dice.oneOf(0, 0, 1)))
                .setTransactionResult(dice.chance(30))
                .setCoordinatorEpoch(dice.mostly(client.leaderEpoch(), -1))
                .setTransactionVersion(dice.oneOf(0, 1, 2).byteValue())
                .setTopics(List.of(new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
                        .setName(usualTopic(client))
                        .setPartitionIndexes(List.of(topics.partition()))));
        client.anyUser().send(new WriteTxnMarkersRequestData().setMarkers(dice.mostly(List.of(marker), List.of())));
    }

    static void readCommitted(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        String topic = ledger(client);
        int partition = dice.oneOf(0, 0, 1);
        var latest = new ListOffsetsRequestData.ListOffsetsTopic()
                .setName(topic)
                .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition()
                        .setPartitionIndex(partition)
                        .setTimestamp(-1)));
        var stable = client.send(
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setIsolationLevel(READ_COMMITTED)
                        .setTopics(List.of(latest)),
                Math.max(2, client.version(ApiKeys.LIST_OFFSETS)),
                ListOffsetsResponseData.class);
        long offset = Math.max(0, stable.topics().get(0).partitions().get(0).offset() - dice.oneOf(0, 1, 4, 10, 30));
        var asked = new FetchRequestData.FetchTopic()
                .setTopic(topic)
                .setTopicId(topics.id(topic))
                .setPartitions(List.of(new FetchRequestData.FetchPartition()
                        .setPartition(partition)
                        .setFetchOffset(offset)
                        .setPartitionMaxBytes(1 << 20)));
        client.condition(true, FetchSteps.ROOM_FOR_MORE);
        client.send(new FetchRequestData().setIsolationLevel(READ_COMMITTED).setTopics(List.of(asked)));
    }

    static void describeProducers(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var request = new DescribeProducersRequestData();
        request.topics()
                .addAll(dice.some(() -> dice.oneOf(usualTopic(client), usualTopic(client), topics.any())).stream()
                        .distinct()
                        .map(topic -> new DescribeProducersRequestData.TopicRequest()
                                .setName(topic)
                                .setPartitionIndexes(dice.some(topics::partition)))
                        .toList());
        // A coordinator's epoch is a leader epoch.
        client.anyUser()
                .start(request, 0)
                .masking(response -> response.findParents("coordinatorEpoch").forEach(producer -> {
                    int epoch = producer.get("coordinatorEpoch").asInt();
                    ((ObjectNode) producer).put("coordinatorEpoch", epoch < 0 ? epoch : epoch - client.leaderEpoch());
                }))
                .await(ApiMessage.class);
    }
}

package io.flotilla.client.groups;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.FetchedBatches;
import io.flotilla.client.records.Fetcher;
import io.flotilla.client.topics.StoreOutage;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.ShareAcknowledgeRequest;
import io.flotilla.wire.message.ShareAcknowledgeRequest.AcknowledgementBatch;
import io.flotilla.wire.message.ShareAcknowledgeResponse;
import io.flotilla.wire.message.ShareFetchRequest;
import io.flotilla.wire.message.ShareFetchResponse;
import io.flotilla.wire.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** A share group member's session with one leader: fetch, deliver, accept, and again. Each call is one attempt. For one thread. */
@NullMarked
final class ShareSession {
    private static final int OPENING = 0;
    private static final int MAX_BYTES = 8 << 20;
    private static final byte RECORD_LIMIT = 1;
    private static final List<Byte> ACCEPT = List.of((byte) 1);

    private final KafkaClient client;
    private final int leader;
    private final String group;
    private final String memberId;
    private final Map<TopicPartition, ShareFetchResponse.Partition> fetched = new TreeMap<>();
    private final Map<TopicPartition, List<AcknowledgementBatch>> delivered = new TreeMap<>();
    private List<TopicPartition> partitions = List.of();

    /** Of the next request. It stays {@link #OPENING} after a failure, which may have cost the broker's session. */
    private int epoch = OPENING;

    ShareSession(KafkaClient client, int leader, String group, String memberId) {
        this.client = client;
        this.leader = leader;
        this.group = group;
        this.memberId = memberId;
    }

    /** Locks at most so many records, for {@link #deliver}. Other partitions than last time open a new session. */
    void fetch(List<TopicPartition> assigned, TopicDirectory directory, int maxRecords, int waitMs) {
        int sent = assigned.equals(partitions) ? epoch : OPENING;
        partitions = assigned;
        epoch = OPENING;
        ShareFetchRequest request = ShareFetchRequest.builder()
                .groupId(group)
                .memberId(memberId)
                .shareSessionEpoch(sent)
                .maxWaitMs(waitMs)
                .minBytes(1)
                .maxBytes(MAX_BYTES)
                .maxRecords(maxRecords)
                .batchSize(maxRecords)
                .shareAcquireMode(RECORD_LIMIT)
                .topics(TopicPartition.nest(
                        assigned,
                        partition -> new ShareFetchRequest.Partition(partition.partition(), List.of()),
                        (topic, asked) -> new ShareFetchRequest.Topic(directory.id(topic), asked)))
                .build();
        ShareFetchResponse response = client.call(leader, request, waitMs + client.timeoutMs());
        client.check(
                response.errorCode(),
                "reading for share group " + group,
                response.errorMessage(),
                Operation.READ.onGroup(group));
        epoch = sent + 1;
        collect(response, directory);
    }

    /** One partition's error must not cost the locked records of another. It comes again with the next fetch. */
    private void collect(ShareFetchResponse response, TopicDirectory directory) {
        fetched.clear();
        for (ShareFetchResponse.Topic topic : response.responses()) {
            String name = directory.name("", topic.topicId());
            topic.partitions()
                    .forEach(partition -> fetched.put(new TopicPartition(name, partition.partitionIndex()), partition));
        }
        if (fetched.values().stream()
                .allMatch(partition -> partition.acquiredRecords().isEmpty())) {
            fetched.forEach((name, partition) -> client.check(
                    partition.errorCode(),
                    "reading " + name,
                    Optional.ofNullable(StoreOutage.behind(partition.errorCode(), client, directory, name))
                            .orElse(partition.errorMessage()),
                    Operation.READ.onTopic(name.topic())));
        }
    }

    /** Hands over the locked records until the handler has enough. */
    void deliver(Fetcher.RecordHandler handler) {
        for (var partition : fetched.entrySet()) {
            if (!deliver(partition.getKey(), partition.getValue(), handler)) {
                break;
            }
        }
        fetched.clear();
    }

    private boolean deliver(
            TopicPartition name, ShareFetchResponse.Partition partition, Fetcher.RecordHandler handler) {
        long[] lastOffset = {-1};
        // Batches come whole, with records that other members hold.
        boolean all = FetchedBatches.forEach(
                name,
                partition.records(),
                batch -> batch.isControl()
                        || FetchedBatches.forEachRecord(name, batch, record -> {
                            lastOffset[0] = record.offset();
                            return !isLocked(record, partition) || handler.handle(name, record);
                        }));
        long done = all ? Long.MAX_VALUE : lastOffset[0];
        for (ShareFetchResponse.AcquiredRecords range : partition.acquiredRecords()) {
            if (range.firstOffset() <= done) {
                delivered
                        .computeIfAbsent(name, first -> new ArrayList<>())
                        .add(new AcknowledgementBatch(range.firstOffset(), Math.min(range.lastOffset(), done), ACCEPT));
            }
        }
        return all;
    }

    private static boolean isLocked(Record record, ShareFetchResponse.Partition partition) {
        return partition.acquiredRecords().stream()
                .anyMatch(range -> range.firstOffset() <= record.offset() && record.offset() <= range.lastOffset());
    }

    /** Accepts what was delivered. After a failure the session forgets it, because its locks are gone. */
    void accept(TopicDirectory directory) {
        if (delivered.isEmpty()) {
            return;
        }
        int sent = epoch;
        epoch = OPENING;
        ShareAcknowledgeRequest request = new ShareAcknowledgeRequest(
                group,
                memberId,
                sent,
                false,
                TopicPartition.nest(
                        delivered.keySet(),
                        partition -> new ShareAcknowledgeRequest.Partition(
                                partition.partition(), delivered.getOrDefault(partition, List.of())),
                        (topic, accepted) -> new ShareAcknowledgeRequest.Topic(directory.id(topic), accepted)));
        delivered.clear();
        ShareAcknowledgeResponse response = client.call(leader, request);
        String doing = "accepting records for share group " + group;
        client.check(response.errorCode(), doing, response.errorMessage(), Operation.READ.onGroup(group));
        epoch = sent + 1;
        for (ShareAcknowledgeResponse.Topic topic : response.responses()) {
            topic.partitions()
                    .forEach(partition -> client.check(
                            partition.errorCode(), doing, partition.errorMessage(), Operation.READ.onGroup(group)));
        }
    }
}

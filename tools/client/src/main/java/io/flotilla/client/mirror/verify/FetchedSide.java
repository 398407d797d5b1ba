package io.flotilla.client.mirror.verify;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.OffsetQuery;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.fetched.RecordDigests;
import io.flotilla.wire.fetched.RecordDigests.Page;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.record.InvalidBatchException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A side that the command reads itself, as a consumer. */
final class FetchedSide implements Side {

    private final KafkaClient client;
    private final TopicPartition partition;
    private final String doing;
    private final RecordDigests digests;

    FetchedSide(KafkaClient client, TopicPartition partition, String name, byte[] secret) {
        this(client, partition, name, secret, 0);
    }

    /** @param shift how much higher the records' offsets are on the other side */
    FetchedSide(KafkaClient client, TopicPartition partition, String name, byte[] secret, long shift) {
        this.client = client;
        this.partition = partition;
        this.doing = "reading the " + name;
        this.digests = new RecordDigests(secret, partition.toString(), shift);
    }

    @Override
    public Bounds bounds() {
        return askLeader((leader, topicId) -> {
            long start = offset(leader, Topics.EARLIEST, Isolation.READ_UNCOMMITTED);
            long stable = offset(leader, Topics.LATEST, Isolation.READ_COMMITTED);
            return new Bounds(start, stable, stable, offset(leader, Topics.LATEST, Isolation.READ_UNCOMMITTED));
        });
    }

    private <T> T askLeader(BiFunction<Integer, UUID, T> attempt) {
        return client.retrying(() -> client.brokers().askLeader(partition, Operation.READ, attempt));
    }

    private long offset(int leader, long timestamp, Isolation isolation) {
        ListOffsetsRequest request =
                new OffsetQuery(timestamp, isolation).request(List.of(partition), client.timeoutMs());
        ListOffsetsResponse.Partition answer =
                client.call(leader, request).topics().get(0).partitions().get(0);
        client.check(answer.errorCode(), doing, null, Operation.READ.onTopic(partition.topic()));
        return answer.offset();
    }

    @Override
    public @Nullable Page read(long offset) {
        return askLeader((leader, topicId) -> fetch(leader, topicId, offset)).orElse(null);
    }

    private Optional<Page> fetch(int leader, UUID topicId, long offset) {
        FetchResponse response =
                client.call(leader, RecordDigests.fetch(partition.topic(), topicId, partition.partition(), offset));
        client.check(response.errorCode(), doing, null, Operation.READ.onTopic(partition.topic()));
        for (FetchResponse.Topic topic : response.responses()) {
            for (FetchResponse.Partition fetched : topic.partitions()) {
                if (fetched.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
                    return Optional.empty();
                }
                client.check(fetched.errorCode(), doing, null, Operation.READ.onTopic(partition.topic()));
                Page page = digest(fetched, offset);
                if (page.nextOffset() > offset) {
                    return Optional.of(page);
                }
            }
        }
        throw ClientException.of(ErrorCode.REQUEST_TIMED_OUT, doing, "it sends no records from offset " + offset);
    }

    private Page digest(FetchResponse.Partition fetched, long offset) {
        try {
            return digests.of(fetched, offset, Long.MAX_VALUE);
        } catch (InvalidBatchException e) {
            throw ClientException.fatal(doing + " at offset " + offset + ": " + e.getMessage());
        }
    }
}

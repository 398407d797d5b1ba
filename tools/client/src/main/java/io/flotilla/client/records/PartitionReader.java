package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.ClippedFrame;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.StoreOutage;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Fetches from one partition with bounded memory, in one attempt. Failures are {@link ClientException}s. For one thread. */
@NullMarked
record PartitionReader(KafkaClient client, TopicDirectory directory, TopicPartition partition) {
    /** Fetches what is there now, also of open transactions. */
    FetchResponse.Partition fetchAhead(long offset) {
        return fetch(offset, Isolation.READ_UNCOMMITTED, 0, RecordBrowser.MAX_FETCH_BYTES);
    }

    /** Of a batch above {@link RecordBrowser#MAX_BATCH_BYTES}, which may be clipped, only the header is valid. */
    void forEachBatch(FetchResponse.Partition fetched, Predicate<RecordBatch> visitor) {
        ByteBuf records = fetched.records();
        if (records != null && records.readableBytes() > RecordBrowser.MAX_BATCH_BYTES) {
            var _ = visitor.test(new RecordBatch().wrap(records, records.readerIndex()));
        } else {
            FetchedBatches.forEach(partition, records, visitor);
        }
    }

    FetchResponse.Partition fetch(long offset, Isolation isolation, int waitMs, int bytes) {
        FetchRequest request = new FetchLimits(isolation, waitMs, bytes, bytes)
                .request(List.of(partition), only -> offset, directory::id);
        int maxBytes = RecordBrowser.MAX_BATCH_BYTES + ClippedFrame.HEAD_BYTES;
        FetchResponse response =
                client.callClipped(directory.leader(partition), request, FetchResponse.class, maxBytes);
        String doing = "reading " + partition;
        ClientException.check(response.errorCode(), doing, null);
        if (response.responses().isEmpty()) {
            throw ClientException.of(ErrorCode.REQUEST_TIMED_OUT, doing, "a quota delays this user");
        }
        FetchResponse.Partition fetched =
                response.responses().get(0).partitions().get(0);
        if (fetched.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
            // Retention was faster. The next page begins at the new start.
            throw ClientException.of(ErrorCode.OFFSET_NOT_AVAILABLE, doing, "offset " + offset + " was just deleted");
        }
        String outage = fetched.errorCode() == ErrorCode.KAFKA_STORAGE_ERROR.code()
                ? StoreOutage.explain(client, directory, partition, offset).orElse(null)
                : null;
        client.check(fetched.errorCode(), doing, outage, Operation.READ.onTopic(partition.topic()));
        return fetched;
    }
}

package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.VerifyRemoteRequest;
import io.flotilla.wire.message.VerifyRemoteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Has the leaders of a topic read and check all its objects in the object store. Throws {@link ClientException}. For one thread. */
@NullMarked
public final class RemoteVerification {
    private final KafkaClient client;
    private final String topic;
    private final Progress progress;
    private long totalBytes;

    /** Hears of each piece that was checked. */
    public interface Progress {
        /**
         * Reports the work so far.
         *
         * @param fraction from 0 to 1, with an equal share for each partition
         */
        void checked(double fraction, long bytes);
    }

    /**
     * What was checked of one partition.
     *
     * @param end the offset after the last that was checked
     * @param bytes of the batches that passed
     */
    public record Result(int partition, long start, long end, long bytes, List<String> problems) {}

    public RemoteVerification(KafkaClient client, String topic, Progress progress) {
        this.client = client;
        this.topic = topic;
        this.progress = progress;
    }

    /** Checks the partitions in turn, each as far as it was uploaded when its turn came. */
    public List<Result> run() {
        List<TopicDetails.Partition> partitions =
                new Topics(client).details(topic).partitions();
        return partitions.stream()
                .map(partition -> verify(
                        partition.number(), Objects.requireNonNullElse(partition.start(), 0L), partitions.size()))
                .toList();
    }

    private Result verify(int partition, long start, int partitions) {
        List<String> problems = new ArrayList<>();
        long bytes = 0;
        long offset = start;
        long end = Long.MAX_VALUE;
        while (offset < end) {
            VerifyRemoteResponse piece = next(new VerifyRemoteRequest(topic, partition, offset));
            offset = piece.nextOffset();
            end = Math.min(end, piece.endOffset());
            bytes += piece.bytes();
            totalBytes += piece.bytes();
            if (piece.problem() != null) {
                problems.add(piece.problem());
            }
            double done = offset >= end ? 1 : (double) (offset - start) / (end - start);
            progress.checked((partition + done) / partitions, totalBytes);
        }
        return new Result(partition, start, offset, bytes, problems);
    }

    private VerifyRemoteResponse next(VerifyRemoteRequest request) {
        return client.retrying(() -> {
            int leader = client.topic(topic, false).partitions().stream()
                    .filter(partition -> partition.partitionIndex() == request.partition())
                    .mapToInt(MetadataResponse.Partition::leaderId)
                    .findFirst()
                    .orElseThrow(() -> ClientException.fatal("topic " + topic + " was replaced meanwhile"));
            VerifyRemoteResponse response = client.call(leader, request);
            client.check(
                    response.errorCode(),
                    "verifying " + topic + "-" + request.partition(),
                    response.errorMessage(),
                    Operation.READ.onTopic(topic));
            return response;
        });
    }
}

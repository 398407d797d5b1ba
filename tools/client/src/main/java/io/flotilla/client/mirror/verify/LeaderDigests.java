package io.flotilla.client.mirror.verify;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.fetched.RecordDigests.Page;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DigestMirrorRequest;
import io.flotilla.wire.message.DigestMirrorResponse;
import org.jspecify.annotations.Nullable;

/** Both sides of a partition as the mirror's leader reads them, which needs no address or login of the source. For one thread. */
final class LeaderDigests {
    private static final long BOUNDS = -1;

    private final KafkaClient client;
    private final String link;
    private final TopicPartition partition;

    /** Of the last digests. */
    private @Nullable Long secretId;

    LeaderDigests(KafkaClient client, String link, TopicPartition partition) {
        this.client = client;
        this.link = link;
        this.partition = partition;
    }

    /** Returns the mirror's bounds, where its copy ends, and whether it is compacted. */
    DigestMirrorResponse describe() {
        return ask(false, BOUNDS);
    }

    Side side(boolean source) {
        return new Side() {
            @Override
            public Bounds bounds() {
                DigestMirrorResponse answer = ask(source, BOUNDS);
                return new Bounds(
                        answer.startOffset(),
                        Math.min(answer.stableOffset(), answer.copiedOffset()),
                        answer.stableOffset(),
                        answer.highWatermark());
            }

            // The leader reads neither side below the mirror's log start.
            @Override
            public long readableStart() {
                return Math.max(bounds().start(), describe().startOffset());
            }

            @Override
            public @Nullable Page read(long offset) {
                return page(source, offset);
            }
        };
    }

    private @Nullable Page page(boolean source, long offset) {
        DigestMirrorResponse answer = ask(source, offset);
        while (answer.pauseMs() > 0) {
            KafkaClient.pause(answer.pauseMs());
            answer = ask(source, offset);
        }
        if (answer.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
            return null;
        }
        Long earlier = secretId;
        secretId = answer.secretId();
        if (earlier != null && !earlier.equals(secretId)) {
            throw new Side.SecretChangedException();
        }
        return new Page(answer.digests(), answer.nextOffset());
    }

    private DigestMirrorResponse ask(boolean source, long offset) {
        String doing = source ? "reading the source" : "reading the mirror";
        DigestMirrorRequest request =
                new DigestMirrorRequest(link, partition.topic(), partition.partition(), source, offset);
        return client.retrying(() -> client.brokers().askLeader(partition, Operation.READ, (leader, topicId) -> {
            DigestMirrorResponse answer = client.call(leader, request);
            if (offset != BOUNDS && answer.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
                return answer;
            }
            client.check(
                    answer.errorCode(),
                    doing,
                    answer.errorMessage(),
                    Operation.DESCRIBE.onCluster(),
                    Operation.READ.onTopic(partition.topic()));
            if (offset != BOUNDS && answer.pauseMs() == 0 && answer.nextOffset() <= offset) {
                throw ClientException.of(
                        ErrorCode.REQUEST_TIMED_OUT, doing, "it sends no records from offset " + offset);
            }
            return answer;
        }));
    }
}

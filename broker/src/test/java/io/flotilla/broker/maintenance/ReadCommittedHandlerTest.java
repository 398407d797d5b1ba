package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.request.TestClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ReadCommittedRequest;
import io.flotilla.wire.message.ReadCommittedResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ReadCommittedHandlerTest {
    private static final int MAX_READS = 1_000;

    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, Map.of("cleanup.policy", "compact", "segment.bytes", "16384"));

    private final List<ReadCommittedResponse> answers = new ArrayList<>();

    @Test
    void aReadForARepairNeverReturnsASegmentThatCompactionSwappedInMeanwhile() {
        for (String key : List.of("a", "b", "b", "b", "c", "d")) {
            cluster.produce(cluster.awaitLeader(), Batches.keyed(key, "-".repeat(3_800)));
        }
        cluster.awaitEqualReplicas();
        // After a restart the records are only in files.
        cluster.stopAll();
        cluster.startAll();
        int leader = cluster.awaitLeader();
        cluster.awaitEqualReplicas();

        CompletableFuture<Void> refused = readUntilRefused(leader);
        CompletableFuture<Compaction.Outcome> compacted = cluster.broker(leader).compact(cluster.replica(leader));
        cluster.await(() -> compacted.isDone() && refused.isDone());

        assertThat(compacted.join()).isEqualTo(Compaction.Outcome.COMPACTED);
        assertThat(answers.remove(answers.size() - 1).errorCode()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE.code());
        assertThat(answers.stream().map(ReadCommittedResponse::records).distinct())
                .as("every answer has the bytes from before the compaction")
                .hasSize(1);
    }

    /** Keeps a read in flight at all times, so that one meets the swap. */
    private CompletableFuture<Void> readUntilRefused(int broker) {
        ReadCommittedRequest request = ReadCommittedRequest.builder()
                .topicId(cluster.replica(broker).id().topicId())
                .firstIndex(1)
                .maxBytes(1 << 20)
                .build();
        return new TestClient(cluster)
                .start(new ReadCommittedHandler(cluster.broker(broker).replicas(), cluster.loop), 0, request)
                .thenCompose(answer -> {
                    answers.add(answer);
                    return answer.errorCode() == 0 && answers.size() < MAX_READS
                            ? readUntilRefused(broker)
                            : CompletableFuture.completedFuture(null);
                });
    }
}

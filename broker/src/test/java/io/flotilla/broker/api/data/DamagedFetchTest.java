package io.flotilla.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.request.TestClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Fetches from a replica in whose log a bit has flipped while its broker was down. */
class DamagedFetchTest extends DamageFixture {
    private static final int MAX_BYTES = TestClient.MAX_FETCH_BYTES;

    private FetchResponse.Partition fetch(int broker, long offset) {
        FetchHandler handler = TestClient.fetches(cluster, broker, true);
        FetchRequest.Partition asked = FetchRequest.Partition.builder()
                .fetchOffset(offset)
                .partitionMaxBytes(MAX_BYTES)
                .build();
        FetchRequest.Topic topic = FetchRequest.Topic.builder()
                .topicId(TestCluster.topicId(TestCluster.TOPIC))
                .partitions(List.of(asked))
                .build();
        CompletableFuture<FetchResponse> answer = client.ask(
                handler, 13, FetchRequest.builder().topics(List.of(topic)).build());
        cluster.await(answer::isDone);
        return answer.join().responses().get(0).partitions().get(0);
    }

    @Test
    void usersHearOfRecordsThatNobodyHasAnyMore() throws IOException {
        produceAlone();
        long damaged = end();
        cluster.produce(1, Batches.of("b"));
        cluster.produce(1, Batches.of("c"));
        cluster.stop(1);
        damage(damaged);
        cluster.start(1);
        cluster.awaitLeader();

        assertThat(ErrorCode.of(fetch(1, 1).errorCode()))
                .as("it may be repaired")
                .isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        cluster.await(() -> cluster.replica(1).loss() != null);
        assertThat(cluster.replica(1).loss()).contains("CRC", "from offset 1 on");
        assertThat(ErrorCode.of(fetch(1, 1).errorCode())).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(Batches.records(fetch(1, 0).records())).containsExactly("0:a");
        assertThat(Batches.records(fetch(1, 2).records())).containsExactly("2:c");
    }
}

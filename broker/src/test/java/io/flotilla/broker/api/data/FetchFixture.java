package io.flotilla.broker.api.data;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.request.TestClient;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Fetches without sessions, from brokers whose partitions are real. */
abstract class FetchFixture {
    static final int LATEST = 18;
    static final int ONE_BATCH = 100;
    static final int MAX_BYTES = TestClient.MAX_FETCH_BYTES;

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    final TestClient client = new TestClient(cluster);
    int leader;
    int follower;
    FetchHandler handler;

    @BeforeEach
    void findLeader() {
        leader = cluster.awaitLeader();
        follower = leader % 3 + 1;
        handler = handler(leader);
    }

    FetchHandler handler(int broker) {
        return TestClient.fetches(cluster, broker, true);
    }

    static FetchRequest.Partition.Builder from(long offset) {
        return FetchRequest.Partition.builder().fetchOffset(offset).partitionMaxBytes(MAX_BYTES);
    }

    static FetchRequest.Topic topic(String name, FetchRequest.Partition.Builder... partitions) {
        List<FetchRequest.Partition> built = new ArrayList<>();
        for (FetchRequest.Partition.Builder partition : partitions) {
            built.add(partition.build());
        }
        return FetchRequest.Topic.builder()
                .topic(name)
                .topicId(TestCluster.topicId(name))
                .partitions(built)
                .build();
    }

    static FetchRequest.Builder request(FetchRequest.Topic... topics) {
        return FetchRequest.builder().minBytes(1).maxWaitMs(500).topics(List.of(topics));
    }

    CompletableFuture<FetchResponse> fetch(FetchRequest.Builder request) {
        return client.ask(handler, LATEST, request.build());
    }

    /** The only partition's answer, which must be there without waiting. */
    FetchResponse.Partition fetchNow(FetchRequest.Partition.Builder partition) {
        return only(fetch(request(topic(TOPIC, partition))));
    }

    static FetchResponse.Partition only(CompletableFuture<FetchResponse> answer) {
        assertThat(answer).isDone();
        return answer.join().responses().get(0).partitions().get(0);
    }

    static void assertError(FetchResponse.Partition answer, ErrorCode error) {
        assertThat(ErrorCode.of(answer.errorCode())).isEqualTo(error);
    }

    static List<String> records(FetchResponse.Partition answer) {
        assertError(answer, ErrorCode.NONE);
        return Batches.records(answer.records());
    }
}

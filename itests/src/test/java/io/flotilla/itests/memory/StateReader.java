package io.flotilla.itests.memory;

import static io.flotilla.itests.memory.FloodedCluster.TIMEOUT_MS;
import static io.flotilla.itests.memory.FloodedCluster.WIDE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.connection.BrokerConnection;
import io.flotilla.itests.harness.Await;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import io.flotilla.wire.message.ConsumerGroupDescribeRequest;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeProducersRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeTransactionsRequest;
import io.flotilla.wire.message.ListConfigResourcesRequest;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListGroupsResponse;
import io.flotilla.wire.message.ListIdleGroupsRequest;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListTransactionsRequest;
import io.flotilla.wire.message.ListTransactionsResponse;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.ShareGroupDescribeRequest;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.function.Consumer;

/** Reads all that the floods stored on one broker, as clients and monitoring do. */
record StateReader(FloodedCluster cluster, int broker) {
    /** So many of the longest ids fit a full heap, so the broker must answer. */
    private static final int IDS_PER_REQUEST = 100;

    /** How many groups and transactional ids brokers list. */
    record Counts(int groups, int ids) {
        boolean includes(Counts other) {
            return groups >= other.groups && ids >= other.ids;
        }

        Counts plus(Counts other) {
            return new Counts(groups + other.groups, ids + other.ids);
        }
    }

    /** Fails while a coordinator loads. */
    Counts count() {
        return new Counts(groups().size(), ids().size());
    }

    void readEverything() throws Exception {
        Await.untilAsserted(() -> inParts(groups(), this::readGroups));
        Await.untilAsserted(() -> inParts(ids(), ids -> ask(new DescribeTransactionsRequest(ids, false))));
        ask(ListIdleGroupsRequest.builder().build());
        ask(new DescribeProducersRequest(
                List.of(new DescribeProducersRequest.Topic(WIDE, cluster.partitionsLedBy(broker, WIDE)))));
        ask(MetadataRequest.builder().topics(null).build());
        ask(new DescribeLogDirsRequest(null, true));
        ask(new ListConfigResourcesRequest(List.of(MetadataFloods.GROUP_RESOURCE)));
        seekByTime();
        readSchemas();
        assertThat(cluster.processes.scrape(broker)).contains("flotilla_memory_pool_used_bytes");
    }

    private static void inParts(List<String> ids, Consumer<List<String>> read) {
        for (int from = 0; from < ids.size(); from += IDS_PER_REQUEST) {
            read.accept(ids.subList(from, Math.min(ids.size(), from + IDS_PER_REQUEST)));
        }
    }

    private void readGroups(List<String> groups) {
        ask(new DescribeGroupsRequest(groups, false));
        ask(new ConsumerGroupDescribeRequest(groups, false));
        ask(new ShareGroupDescribeRequest(groups, false));
        ask(allOffsets(groups));
        ask(allShareOffsets(groups));
    }

    static OffsetFetchRequest allOffsets(List<String> groups) {
        return OffsetFetchRequest.builder()
                .groups(groups.stream()
                        .map(id -> OffsetFetchRequest.Group.builder()
                                .groupId(id)
                                .topics(null)
                                .build())
                        .toList())
                .build();
    }

    static DescribeShareGroupOffsetsRequest allShareOffsets(List<String> groups) {
        return new DescribeShareGroupOffsetsRequest(
                groups.stream()
                        .map(id -> new DescribeShareGroupOffsetsRequest.Group(id, null))
                        .toList(),
                false);
    }

    private void seekByTime() {
        List<ListOffsetsRequest.Partition> partitions = cluster.partitionsLedBy(broker, RecordFloods.EXTREME).stream()
                .map(partition -> new ListOffsetsRequest.Partition(partition, -1, 1))
                .toList();
        ask(ListOffsetsRequest.builder()
                .replicaId(-1)
                .timeoutMs(TIMEOUT_MS)
                .topics(List.of(new ListOffsetsRequest.Topic(RecordFloods.EXTREME, partitions)))
                .build());
    }

    private void readSchemas() throws Exception {
        for (String path : List.of("/subjects", "/subjects/orders-1/versions/1", "/schemas")) {
            HttpRequest request = HttpRequest.newBuilder(cluster.registry(broker, path))
                    .timeout(Await.SOON)
                    .build();
            Await.until(
                    "the registry answers " + path,
                    () -> MetadataFloods.HTTP
                                    .send(request, HttpResponse.BodyHandlers.discarding())
                                    .statusCode()
                            < 500);
        }
    }

    List<String> groups() {
        ListGroupsResponse response = call(ListGroupsRequest.builder().build());
        assertThat(response.errorCode()).isZero();
        return response.groups().stream().map(ListGroupsResponse.Group::groupId).toList();
    }

    private List<String> ids() {
        ListTransactionsResponse response =
                call(ListTransactionsRequest.builder().build());
        assertThat(response.errorCode()).isZero();
        return response.transactionStates().stream()
                .map(ListTransactionsResponse.Transaction::transactionalId)
                .toList();
    }

    /** Retries, because a broker that is still full of requests may close the connection. */
    private void ask(ApiRequest<?> request) {
        Await.untilAsserted(() -> call(request));
    }

    private <R extends ApiMessage> R call(ApiRequest<R> request) {
        try (BrokerConnection connection = cluster.connect(broker)) {
            return connection.call(request, TIMEOUT_MS);
        }
    }
}

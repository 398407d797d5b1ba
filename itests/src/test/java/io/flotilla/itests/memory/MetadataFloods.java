package io.flotilla.itests.memory;

import static io.flotilla.itests.memory.FloodedCluster.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.client.connection.BrokerConnection;
import io.flotilla.itests.harness.Await;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Fills what every broker holds whole: the cluster's metadata and the schema registry. */
final class MetadataFloods {
    static final byte GROUP_RESOURCE = 32;
    static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static final int HTTP_OK = 200;
    private static final int HTTP_UNPROCESSABLE = 422;
    private static final int ORDINARY_SCHEMAS = 30;
    private static final int MAX_SCHEMAS = 2_000;
    private static final int PER_REQUEST = 100;

    private MetadataFloods() {}

    static void ordinaryMetadata(FloodedCluster cluster) {
        for (int n = 0; n < ORDINARY_SCHEMAS; n++) {
            int number = n;
            Await.until("the registry accepts a schema", () -> register(cluster, number, "An order.") == HTTP_OK);
        }
        cluster.flood(1, 3, ErrorCode.POLICY_VIOLATION, (to, broker, n) -> configure(to, "team.", n, 30));
    }

    static void schemas(FloodedCluster cluster) throws Exception {
        String doc = CoordinatorFloods.wide("", 265_000);
        int status = HTTP_OK;
        for (int n = ORDINARY_SCHEMAS; n < MAX_SCHEMAS && status != HTTP_UNPROCESSABLE; n++) {
            status = register(cluster, n, doc);
        }
        assertThat(status).as("the registry's last status").isEqualTo(HTTP_UNPROCESSABLE);
    }

    private static int register(FloodedCluster cluster, int n, String doc) throws Exception {
        String schema = "{\"type\":\"record\",\"name\":\"Order%d\",\"doc\":\"%s\",\"fields\":[]}".formatted(n, doc);
        HttpRequest request = HttpRequest.newBuilder(cluster.registry(1, "/subjects/orders-" + n + "/versions"))
                .header("Content-Type", "application/json")
                .timeout(Await.SOON)
                .POST(HttpRequest.BodyPublishers.ofString(
                        new ObjectMapper().writeValueAsString(Map.of("schema", schema))))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    static void settings(FloodedCluster cluster) {
        cluster.flood(
                1, Integer.MAX_VALUE, ErrorCode.POLICY_VIOLATION, (to, broker, n) -> configure(to, "team.", n, 5_000));
    }

    private static short configure(BrokerConnection to, String team, int n, int idChars) {
        var setting = new IncrementalAlterConfigsRequest.Config("share.auto.offset.reset", (byte) 0, "earliest");
        List<IncrementalAlterConfigsRequest.Resource> groups = IntStream.range(0, PER_REQUEST)
                .mapToObj(i -> new IncrementalAlterConfigsRequest.Resource(
                        GROUP_RESOURCE, CoordinatorFloods.wide(team + n + "-" + i, idChars), List.of(setting)))
                .toList();
        return to.call(new IncrementalAlterConfigsRequest(groups, false), TIMEOUT_MS)
                .responses()
                .get(PER_REQUEST - 1)
                .errorCode();
    }

    /** Creates topics as producers would that name a new one in each message, but many in one request. */
    static void topicPerMessage(FloodedCluster cluster) {
        cluster.flood(1, Integer.MAX_VALUE, ErrorCode.POLICY_VIOLATION, (to, broker, n) -> {
            List<CreateTopicsRequest.Topic> topics = IntStream.range(0, PER_REQUEST)
                    .mapToObj(i ->
                            new CreateTopicsRequest.Topic("event-" + n + "-" + i, -1, (short) -1, List.of(), List.of()))
                    .toList();
            return to.call(CreateTopicsRequest.builder().topics(topics).build(), 2 * TIMEOUT_MS)
                    .topics()
                    .get(PER_REQUEST - 1)
                    .errorCode();
        });
    }
}

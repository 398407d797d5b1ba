package io.flotilla.itests.admin;

import static org.apache.kafka.common.quota.ClientQuotaEntity.CLIENT_ID;
import static org.apache.kafka.common.quota.ClientQuotaEntity.IP;
import static org.apache.kafka.common.quota.ClientQuotaEntity.USER;
import static org.apache.kafka.common.quota.ClientQuotaFilter.contains;
import static org.apache.kafka.common.quota.ClientQuotaFilter.containsOnly;
import static org.apache.kafka.common.quota.ClientQuotaFilterComponent.ofDefaultEntity;
import static org.apache.kafka.common.quota.ClientQuotaFilterComponent.ofEntity;
import static org.apache.kafka.common.quota.ClientQuotaFilterComponent.ofEntityType;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.SharedCluster;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Quotas as Kafka's Java clients set and meet them. They name only this test's clients, for the cluster is shared. */
@ExtendWith(SharedCluster.class)
final class QuotaTest {
    private static final String PRODUCE = "producer_byte_rate";

    @BeforeAll
    static void formatAllowsQuotas(Clients clients) {
        Await.untilAsserted(() -> assertThat(clients.formatVersion(1)).isGreaterThanOrEqualTo(2));
    }

    private static void set(Admin admin, ClientQuotaEntity entity, String key, Double value) throws Exception {
        var change = new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op(key, value)));
        Clients.get(admin.alterClientQuotas(List.of(change)).all());
    }

    private static void limit(Clients clients, String clientId, String key, double value) throws Exception {
        try (Admin admin = clients.admin()) {
            set(admin, new ClientQuotaEntity(Map.of(CLIENT_ID, clientId)), key, value);
        }
    }

    private static Set<ClientQuotaEntity> described(Admin admin, ClientQuotaFilter filter) throws Exception {
        return Clients.get(admin.describeClientQuotas(filter).entities()).keySet();
    }

    private static double metric(Map<MetricName, ? extends Metric> metrics, String name) {
        return metrics.values().stream()
                .filter(metric -> metric.metricName().name().equals(name))
                .mapToDouble(metric -> (Double) metric.metricValue())
                .findAny()
                .orElseThrow();
    }

    @Test
    void quotasAreDescribedByFilters(Clients clients) throws Exception {
        Map<String, String> withDefault = new HashMap<>(Map.of(USER, "quota-user"));
        withDefault.put(CLIENT_ID, null);
        ClientQuotaEntity user = new ClientQuotaEntity(Map.of(USER, "quota-user"));
        ClientQuotaEntity itsDefault = new ClientQuotaEntity(withDefault);
        ClientQuotaEntity itsApp = new ClientQuotaEntity(Map.of(USER, "quota-user", CLIENT_ID, "app"));
        var ofUser = ofEntity(USER, "quota-user");
        try (Admin admin = clients.admin()) {
            for (ClientQuotaEntity entity : List.of(user, itsDefault, itsApp)) {
                set(admin, entity, PRODUCE, 1000.0);
            }
            set(admin, new ClientQuotaEntity(Map.of(IP, "2001:db8::1")), "connection_creation_rate", 5.0);

            assertThat(Clients.get(admin.describeClientQuotas(containsOnly(List.of(ofUser)))
                            .entities()))
                    .isEqualTo(Map.of(user, Map.of(PRODUCE, 1000.0)));
            assertThat(described(admin, contains(List.of(ofUser)))).containsOnly(user, itsDefault, itsApp);
            assertThat(described(admin, contains(List.of(ofUser, ofDefaultEntity(CLIENT_ID)))))
                    .containsOnly(itsDefault);
            assertThat(described(admin, contains(List.of(ofUser, ofEntityType(CLIENT_ID)))))
                    .containsOnly(itsDefault, itsApp);
            assertThat(described(admin, contains(List.of(ofEntity(IP, "2001:DB8:0::1")))))
                    .hasSize(1);
            assertThatThrownBy(() -> described(admin, contains(List.of(ofUser, ofEntityType(IP)))))
                    .isInstanceOf(InvalidRequestException.class);

            set(admin, itsDefault, PRODUCE, null);
            assertThat(described(admin, contains(List.of(ofUser)))).containsOnly(user, itsApp);
        }
    }

    /** The one batch is larger than a whole window of either quota. */
    @Test
    void aProducerAndAConsumerAreThrottledAndStillGetThrough(Clients clients) throws Exception {
        limit(clients, "quota-data", PRODUCE, 10_000);
        limit(clients, "quota-data", "consumer_byte_rate", 10_000);
        // After the quotas, so a broker that leads the topic knows them.
        clients.createTopic("quota-data", 1);
        Map<String, Object> settings = Map.of("client.id", "quota-data");
        String value = "v".repeat(15_000);
        try (KafkaProducer<String, String> producer = clients.producer(settings)) {
            // A response that takes longer than the pause reports none.
            Await.untilAsserted(() -> {
                producer.send(new ProducerRecord<>("quota-data", value)).get();
                assertThat(metric(producer.metrics(), "produce-throttle-time-max"))
                        .isPositive();
            });
        }
        try (KafkaConsumer<String, String> consumer = clients.consumer(settings)) {
            consumer.assign(List.of(new TopicPartition("quota-data", 0)));
            assertThat(consumer.poll(Await.SOON))
                    .extracting(ConsumerRecord::value)
                    .containsExactly(value);
            assertThat(metric(consumer.metrics(), "fetch-throttle-time-max")).isPositive();
        }
    }

    @Test
    void mutationsCountThroughEveryBroker(ProcessCluster cluster, Clients clients) throws Exception {
        limit(clients, "quota-admin", "controller_mutation_rate", 0.001);
        // The controller answers this only after it has applied the quota.
        clients.createTopic("quota-unlimited", 1);
        assertThat(create(cluster.port(1), "quota-first").errorCounts()).containsOnlyKeys(Errors.NONE);
        for (int broker = 1; broker <= cluster.brokers(); broker++) {
            CreateTopicsResponse refused = create(cluster.port(broker), "quota-second");
            assertThat(refused.errorCounts()).containsOnlyKeys(Errors.THROTTLING_QUOTA_EXCEEDED);
            assertThat(refused.throttleTimeMs()).isBetween(500_000, 1_000_000);
        }
    }

    /** By hand, because the admin client chooses the broker. */
    private static CreateTopicsResponse create(int port, String topic) throws IOException {
        CreateTopicsRequestData data = new CreateTopicsRequestData();
        data.topics()
                .add(new CreateTopicsRequestData.CreatableTopic()
                        .setName(topic)
                        .setNumPartitions(1)
                        .setReplicationFactor((short) 3));
        RequestHeader header = new RequestHeader(ApiKeys.CREATE_TOPICS, (short) 7, "quota-admin", 1);
        ByteBuffer request = RequestUtils.serialize(header.data(), header.headerVersion(), data, header.apiVersion());
        byte[] bytes = new byte[request.remaining()];
        request.get(bytes);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(bytes.length);
            out.write(bytes);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return (CreateTopicsResponse)
                    AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        }
    }
}

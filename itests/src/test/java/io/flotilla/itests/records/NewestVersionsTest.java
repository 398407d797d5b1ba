package io.flotilla.itests.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.RawConnection;
import io.flotilla.itests.harness.SharedCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka's client with the request versions and settings that Kafka 4.4 added. */
@ExtendWith(SharedCluster.class)
final class NewestVersionsTest {
    @Test
    void aBrokerOffersTheNewestVersionsOnlyToAClientThatExpectsIt(Clients clients) throws Exception {
        try (Admin admin = clients.admin()) {
            String cluster = Clients.get(admin.describeCluster().clusterId());
            Node node = Clients.get(admin.describeCluster().nodes()).iterator().next();

            assertThat(ask(node, "another", node.id()).data().errorCode())
                    .isEqualTo(Errors.REBOOTSTRAP_REQUIRED.code());
            assertThat(ask(node, cluster, node.id() + 1).data().errorCode())
                    .isEqualTo(Errors.REBOOTSTRAP_REQUIRED.code());
            ApiVersionsResponse offered = ask(node, cluster, node.id());
            for (ApiKeys api : List.of(ApiKeys.API_VERSIONS, ApiKeys.TXN_OFFSET_COMMIT, ApiKeys.DELETE_GROUPS)) {
                assertThat(offered.apiVersion(api.id).maxVersion()).as(api.name).isEqualTo(api.latestVersion());
            }
            assertThat(offered.data().finalizedFeatures().find("share.version").maxVersionLevel())
                    .isEqualTo((short) 2);
        }
    }

    private static ApiVersionsResponse ask(Node node, String clusterId, int nodeId) throws Exception {
        ApiVersionsRequestData request = new ApiVersionsRequestData()
                .setClientSoftwareName("test")
                .setClientSoftwareVersion("1")
                .setClusterId(clusterId)
                .setNodeId(nodeId);
        try (RawConnection connection = new RawConnection(node.port())) {
            return connection.call(new ApiVersionsRequest(request, (short) 5), ApiVersionsResponse.class);
        }
    }

    @Test
    @SuppressWarnings("removal") // Only the constructor gives the metadata of a group that does not exist.
    void aTransactionCommitsOffsetsByTopicIdAndTheirGroupIsDeleted(Clients clients) throws Exception {
        String name = "by-topic-id";
        clients.createTopic(name, 1);
        Map<TopicPartition, OffsetAndMetadata> offsets = Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(7));
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", name));
                Admin admin = clients.admin()) {
            producer.initTransactions();
            producer.partitionsFor(name);
            producer.beginTransaction();
            // Before version 6, the error is ILLEGAL_GENERATION.
            assertThatThrownBy(() -> producer.sendOffsetsToTransaction(
                            offsets, new ConsumerGroupMetadata(name, 4, "gone", Optional.empty())))
                    .isInstanceOf(CommitFailedException.class)
                    .hasMessageContaining(Errors.GROUP_ID_NOT_FOUND.message());
            producer.abortTransaction();

            producer.beginTransaction();
            producer.sendOffsetsToTransaction(offsets, new ConsumerGroupMetadata(name));
            producer.commitTransaction();
            Await.until(
                    "the offset is committed",
                    () -> offsets.equals(
                            Clients.get(admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata())));

            Clients.get(admin.deleteConsumerGroups(List.of(name)).all());
            assertThatThrownBy(() -> Clients.get(
                            admin.deleteConsumerGroups(List.of(name)).all()))
                    .isInstanceOf(GroupIdNotFoundException.class);
        }
    }

    @Test
    void aRecordThatDecompressesBeyondTheTopicsLimitIsRefused(Clients clients) throws Exception {
        String topic = "decompressed";
        clients.createTopic(topic, 1, Map.of("max.decompressed.message.bytes", "1000"));
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("compression.type", "gzip"))) {
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>(topic, "x".repeat(1_000)))
                            .get())
                    .hasCauseInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("max.decompressed.message.bytes is 1000");
            assertThat(producer.send(new ProducerRecord<>(topic, "x".repeat(900)))
                            .get()
                            .offset())
                    .isZero();
        }
    }
}

package io.flotilla.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.CommandFixture;
import io.flotilla.client.FakeKafka;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code flotilla topic}: what it asks of a broker, and what it says of the answer. */
class TopicCommandTest extends CommandFixture {
    @Test
    void topicCreateSendsWhatWasAsked() throws IOException {
        try (FakeKafka kafka = new FakeKafka().topic("orders", 4)) {
            kafka.on(
                    ApiKey.CREATE_TOPICS, CreateTopicsRequest.class, request -> created(request, ErrorCode.NONE, null));

            assertThat(flotilla(
                            "topic",
                            "create",
                            "orders",
                            "-p",
                            "4",
                            "--config",
                            "retention.ms=1000",
                            "--config",
                            "cleanup.policy=compact",
                            "-b",
                            kafka.bootstrap()))
                    .isZero();

            CreateTopicsRequest.Topic asked =
                    kafka.requests(CreateTopicsRequest.class).get(0).topics().get(0);
            assertThat(asked.numPartitions()).isEqualTo(4);
            assertThat(asked.replicationFactor()).isEqualTo((short) -1);
            assertThat(asked.configs())
                    .extracting(config -> config.name() + "=" + config.value())
                    .containsExactly("retention.ms=1000", "cleanup.policy=compact");
            assertThat(out()).isEqualTo("Created topic orders: 4 partitions, replication factor 3\n");
        }
    }

    @Test
    void createPrintsOnlyWhatItKnowsToAUserWhoMayNotDescribe() throws IOException {
        try (FakeKafka kafka = new FakeKafka().topic("orders", 4)) {
            kafka.on(
                    ApiKey.CREATE_TOPICS,
                    CreateTopicsRequest.class,
                    request -> CreateTopicsResponse.builder()
                            .topics(List.of(CreateTopicsResponse.Topic.builder()
                                    .name("orders")
                                    .numPartitions(-1)
                                    .replicationFactor((short) -1)
                                    .build()))
                            .build());
            assertThat(flotilla("topic", "create", "orders", "-b", kafka.bootstrap()))
                    .isZero();
            assertThat(flotilla("topic", "create", "orders", "-p", "4", "-b", kafka.bootstrap()))
                    .isZero();
            assertThat(flotilla("topic", "create", "orders", "-r", "2", "-b", kafka.bootstrap()))
                    .isZero();

            assertThat(out().lines())
                    .containsExactly(
                            "Created topic orders",
                            "Created topic orders: 4 partitions",
                            "Created topic orders: replication factor 2");
            assertThat(err()).contains("2 replicas survive no failure");
        }
    }

    @Test
    void ifNotExistsAcceptsAnExistingTopicButNoOtherError() throws IOException {
        try (FakeKafka kafka = new FakeKafka().topic("orders", 4)) {
            kafka.on(
                    ApiKey.CREATE_TOPICS,
                    CreateTopicsRequest.class,
                    request -> created(request, ErrorCode.TOPIC_ALREADY_EXISTS, null));
            assertThat(flotilla("topic", "create", "orders", "-b", kafka.bootstrap()))
                    .isEqualTo(1);
            assertThat(flotilla("topic", "create", "orders", "--if-not-exists", "-b", kafka.bootstrap()))
                    .isZero();
            assertThat(out()).isEqualTo("Topic orders exists; its partitions and settings are unchanged\n");

            kafka.on(
                    ApiKey.CREATE_TOPICS,
                    CreateTopicsRequest.class,
                    request -> created(request, ErrorCode.INVALID_CONFIG, null));
            assertThat(flotilla("topic", "create", "orders", "--if-not-exists", "-b", kafka.bootstrap()))
                    .isEqualTo(1);
        }
    }

    @Test
    void topicCreateWarnsOfTwoReplicas() throws IOException {
        try (FakeKafka kafka = new FakeKafka().topic("orders", 4)) {
            kafka.on(
                    ApiKey.CREATE_TOPICS, CreateTopicsRequest.class, request -> created(request, ErrorCode.NONE, null));

            assertThat(flotilla("topic", "create", "orders", "-r", "2", "-b", kafka.bootstrap()))
                    .isZero();

            assertThat(out()).isEqualTo("Created topic orders: 4 partitions, replication factor 2\n");
            assertThat(err()).startsWith("Warning: 2 replicas survive no failure");
        }
    }

    @Test
    void onlyAnInternalTopicNeedsForceToBeDeleted() throws IOException {
        try (FakeKafka kafka = new FakeKafka().topic("__consumer_offsets", 1)) {
            kafka.on(
                    ApiKey.DELETE_TOPICS,
                    DeleteTopicsRequest.class,
                    request -> DeleteTopicsResponse.builder()
                            .responses(
                                    List.of(DeleteTopicsResponse.Topic.builder().build()))
                            .build());

            assertThat(flotilla("topic", "delete", "__consumer_offsets", "-b", kafka.bootstrap()))
                    .isEqualTo(1);
            assertThat(err()).contains("offsets of all consumer groups", "--force");
            assertThat(kafka.requests(DeleteTopicsRequest.class)).isEmpty();

            assertThat(flotilla("topic", "delete", "__consumer_offsets", "--force", "-b", kafka.bootstrap()))
                    .isZero();
            kafka.topic("orders", 1);
            assertThat(flotilla("topic", "delete", "orders", "-b", kafka.bootstrap()))
                    .isZero();
            assertThat(kafka.requests(DeleteTopicsRequest.class)).hasSize(2);
        }
    }

    @Test
    void theBrokersOwnWordsReachTheUser() throws IOException {
        try (FakeKafka kafka = new FakeKafka().topic("orders", 4)) {
            kafka.on(
                    ApiKey.CREATE_TOPICS,
                    CreateTopicsRequest.class,
                    request -> created(request, ErrorCode.TOPIC_ALREADY_EXISTS, "orders is there already"));

            assertThat(flotilla("topic", "create", "orders", "-b", kafka.bootstrap()))
                    .isEqualTo(1);
            assertThat(err())
                    .isEqualTo("flotilla: creating topic orders: orders is there already (TOPIC_ALREADY_EXISTS)\n");
        }
    }

    private static CreateTopicsResponse created(CreateTopicsRequest request, ErrorCode error, String message) {
        return CreateTopicsResponse.builder()
                .topics(List.of(CreateTopicsResponse.Topic.builder()
                        .name(request.topics().get(0).name())
                        .errorCode(error.code())
                        .errorMessage(message)
                        .numPartitions(4)
                        .replicationFactor(request.topics().get(0).replicationFactor() == 2 ? (short) 2 : (short) 3)
                        .build()))
                .build();
    }
}

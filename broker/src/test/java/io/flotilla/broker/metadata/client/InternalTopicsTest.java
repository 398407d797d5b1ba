package io.flotilla.broker.metadata.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.controller.Controllers;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.metadata.ControllerChannel;
import io.flotilla.broker.metadata.MetadataFollower;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.RemoveRaftVoterRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InternalTopicsTest {
    private static final Map<String, String> ONE_VOTER = Map.of("controller.quorum.voters", "0@127.0.0.1:9092");

    @Test
    void makesTheOffsetsTopicCompactedWithAsManyReplicasAsThereAreBrokers() {
        Controllers controller = Controllers.withBrokers(3);
        assertThat(topics(controller).ensure("__consumer_offsets")).isCompletedWithValue(ErrorCode.NONE);
        TopicInfo topic = controller.image().topic("__consumer_offsets");
        assertThat(topic.partitions()).isEqualTo(50);
        assertThat(topic.replicas()).allSatisfy(replicas -> assertThat(replicas).hasSize(3));
        assertThat(topic.configs()).containsEntry("cleanup.policy", "compact");
        assertThat(topic.internal()).isTrue();
    }

    @Test
    void waitsUntilEnoughVotersAreRegistered() {
        Controllers controller = Controllers.withBrokers(2);
        assertThat(topics(controller).ensure("__consumer_offsets"))
                .isCompletedWithValue(ErrorCode.INVALID_REPLICATION_FACTOR);
        assertThat(controller.image().topics()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 3", "4, 3"})
    void brokersThatJoinedLaterHoldReplicasToo(int brokers, int replicas) {
        Controllers controller = Controllers.withBrokers(brokers, ONE_VOTER);
        assertThat(topics(controller).ensure("__consumer_offsets")).isCompletedWithValue(ErrorCode.NONE);
        assertThat(controller.image().topic("__consumer_offsets").replicas())
                .allSatisfy(each -> assertThat(each).hasSize(replicas));
    }

    @Test
    void brokersThatJoinAfterItWasMadeTakeTheReplicasItLacks() {
        Controllers controller = Controllers.withBrokers(1, ONE_VOTER);
        topics(controller).ensure("__consumer_offsets");
        Map<Integer, Integer> preferred = new TreeMap<>();
        for (int id = 1; id < 5; id++) {
            controller.join(id);
        }
        controller.image().topic("__consumer_offsets").assignments().forEach(assignment -> {
            assertThat(assignment.target()).containsExactlyInAnyOrder(0, 1, 2);
            assertThat(assignment.adding()).containsExactlyInAnyOrder(1, 2);
            preferred.merge(assignment.target().get(0), 1, Integer::sum);
        });
        assertThat(preferred.values()).hasSize(3).allMatch(count -> count >= 16);
    }

    @Test
    void thoseWhoJoinLaterLeaveItAloneWhereTheOperatorHasSaidHowManyReplicasItHas() {
        Map<String, String> properties = new TreeMap<>(ONE_VOTER);
        properties.put("offsets.topic.replication.factor", "1");
        Controllers controller = Controllers.withBrokers(1, properties);
        topics(controller).ensure("__consumer_offsets");
        controller.run(machine -> machine.registerBroker(Controllers.registration(1, 7)));
        assertThat(controller.image().topic("__consumer_offsets").targets()).allMatch(List.of(0)::equals);
    }

    @Test
    void waitsForNoVoterThatWasRemovedBeforeItEverCame() {
        Controllers controller = Controllers.withBrokers(
                2, Map.of("controller.quorum.voters", "0@127.0.0.1:9092,1@127.0.0.1:9093,2@127.0.0.1:9094"));
        RemoveRaftVoterRequest removal =
                RemoveRaftVoterRequest.builder().clusterId(null).voterId(2).build();
        assertThat(controller.run(machine -> machine.removeVoter(removal)).errorCode())
                .isZero();
        assertThat(topics(controller).ensure("__consumer_offsets")).isCompletedWithValue(ErrorCode.NONE);
    }

    @Test
    void waitsForAsManyBrokersAsTheOperatorWantsReplicas() {
        Map<String, String> properties = new TreeMap<>(ONE_VOTER);
        properties.put("offsets.topic.replication.factor", "2");
        assertThat(topics(Controllers.withBrokers(1, properties)).ensure("__consumer_offsets"))
                .isCompletedWithValue(ErrorCode.INVALID_REPLICATION_FACTOR);
    }

    @Test
    void isContentWithWhatIsThere() {
        Controllers controller = Controllers.withBrokers(3);
        topics(controller).ensure("__consumer_offsets");
        int before = controller.log.size();
        assertThat(topics(controller).ensure("__consumer_offsets")).isCompletedWithValue(ErrorCode.NONE);
        assertThat(controller.log).hasSize(before);
    }

    @Test
    void makesNoOtherTopic() {
        assertThatThrownBy(() -> topics(Controllers.withBrokers(1)).ensure("mine"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static InternalTopics topics(Controllers controller) {
        ControllerChannel channel = new ControllerChannel() {
            @Override
            @SuppressWarnings("unchecked")
            public <R extends ApiMessage> CompletableFuture<R> ask(ApiKey api, ApiMessage request) {
                return CompletableFuture.completedFuture(
                        (R) controller.run(machine -> machine.createTopics((CreateTopicsRequest) request)));
            }
        };
        return new InternalTopics(new MetadataFollower(new TestLoop()), new TopicCreator(channel));
    }
}

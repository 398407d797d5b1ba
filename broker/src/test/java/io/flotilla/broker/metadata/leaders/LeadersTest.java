package io.flotilla.broker.metadata.leaders;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.controller.Controllers;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.client.TopicCreator;
import io.flotilla.broker.metadata.leaders.LeaderTable.Leader;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsRequest;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LeadersTest {
    private final PartitionId partition = new PartitionId(new UUID(3, 3), 0);
    private final Leaders leaders = new Leaders();
    private final Controllers controller = Controllers.withBrokers(3);

    @Test
    void theHighestTermCountsInWhateverOrderTheyCome() {
        assertThat(leaders.leader(partition)).isNull();
        assertThat(leaders.set(partition, 1, 5)).isTrue();
        assertThat(leaders.set(partition, 2, 4)).isFalse();
        assertThat(leaders.leader(partition)).isEqualTo(new Leader(1, 5));
        assertThat(leaders.set(partition, 1, 5)).isFalse();
        assertThat(leaders.set(partition, 3, 6)).isTrue();
        assertThat(leaders.leader(partition)).isEqualTo(new Leader(3, 6));
    }

    @Test
    void deletedTopicsAreForgottenAndUnknownOnesKept() {
        PartitionId deleted = create("t");
        MetadataImage before = controller.image();
        delete("t");
        leaders.set(deleted, 1, 1);
        leaders.set(partition, 1, 1);
        leaders.set(PartitionId.METADATA, 1, 1);
        leaders.forgetDeleted(before, controller.image());
        assertThat(leaders.leader(deleted)).isNull();
        assertThat(leaders.leader(partition)).isNotNull();
        assertThat(leaders.leader(PartitionId.METADATA)).isNotNull();
    }

    @Test
    void whatIsAnnouncedAfterItsTopicWasDeletedGoesWithTheNextOne() {
        PartitionId late = create("t");
        create("next");
        delete("t");
        MetadataImage before = controller.image();
        leaders.set(late, 1, 1);
        delete("next");
        leaders.forgetDeleted(before, controller.image());
        assertThat(leaders.leader(late)).isNull();
    }

    /** Whose metadata lags behind hears of leaders all the same. */
    @Test
    void leadersOfTopicsThatMetadataDoesNotKnowAreNews() {
        leaders.set(PartitionId.METADATA, 1, 1);
        MetadataImage before = controller.image();
        PartitionId created = create("t");
        MetadataImage after = controller.image();
        assertThat(leaders.areAheadOf(before)).isFalse();
        leaders.set(created, 1, 1);
        assertThat(leaders.areAheadOf(before)).isTrue();
        assertThat(leaders.areAheadOf(after)).isFalse();
    }

    @Test
    void leadersOfDeletedTopicsAreNoNews() {
        PartitionId deleted = create("t");
        delete("t");
        leaders.set(deleted, 1, 1);
        assertThat(leaders.areAheadOf(controller.image())).isFalse();
    }

    private PartitionId create(String name) {
        controller.run(machine -> machine.createTopics(CreateTopicsRequest.builder()
                .topics(List.of(TopicCreator.withDefaults(name)))
                .build()));
        return new PartitionId(controller.image().topic(name).id(), 0);
    }

    private void delete(String name) {
        controller.run(machine -> machine.deleteTopics(
                DeleteTopicsRequest.builder().topicNames(List.of(name)).build()));
    }
}

package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddRaftVoterRequest;
import io.flotilla.wire.message.RemoveRaftVoterRequest;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Brokers 0, 1 and 2, of which the first is the only voter of the cluster metadata. */
class MetadataVotersTest {
    private final Controllers controller =
            Controllers.withBrokers(3, Map.of("controller.quorum.voters", "0@127.0.0.1:9092"));

    private ErrorCode add(AddRaftVoterRequest.Builder request) {
        return ErrorCode.of(
                controller.run(machine -> machine.addVoter(request.build())).errorCode());
    }

    private ErrorCode remove(int voter) {
        RemoveRaftVoterRequest request =
                RemoveRaftVoterRequest.builder().clusterId(null).voterId(voter).build();
        return ErrorCode.of(
                controller.run(machine -> machine.removeVoter(request)).errorCode());
    }

    private static AddRaftVoterRequest.Builder voter(int id) {
        return AddRaftVoterRequest.builder().clusterId(null).voterId(id);
    }

    @Test
    void theyAreAddedAndRemovedOneByOneAndOneStays() {
        assertThat(add(voter(2))).isEqualTo(ErrorCode.NONE);
        assertThat(controller.image().metadataVoters()).containsExactly(0, 2);
        assertThat(remove(0)).isEqualTo(ErrorCode.NONE);
        assertThat(remove(2)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(controller.image().metadataVoters()).containsExactly(2);
    }

    @Test
    void refusesWhoIsNotMeant() {
        assertThat(add(voter(0))).isEqualTo(ErrorCode.DUPLICATE_VOTER);
        assertThat(add(voter(7))).as("not registered").isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(add(voter(1).clusterId("another"))).isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID);
        assertThat(add(voter(1).voterDirectoryId(new UUID(1, 2)))).isEqualTo(ErrorCode.INVALID_VOTER_KEY);
        assertThat(remove(1)).isEqualTo(ErrorCode.VOTER_NOT_FOUND);
        assertThat(controller.image().metadataVoters()).containsExactly(0);
    }
}

package io.flotilla.broker.recovery;

import static io.flotilla.broker.recovery.MostCompleteCopy.State.INTACT;
import static io.flotilla.broker.recovery.MostCompleteCopy.State.LOST;
import static io.flotilla.broker.recovery.MostCompleteCopy.State.ROLLED_BACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.recovery.MostCompleteCopy.Copy;
import io.flotilla.broker.recovery.MostCompleteCopy.Group;
import io.flotilla.broker.recovery.MostCompleteCopy.Kind;
import io.flotilla.broker.recovery.MostCompleteCopy.State;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.message.DescribeReplicasResponse.Gap;
import java.util.List;
import org.junit.jupiter.api.Test;

class MostCompleteCopyTest {
    private static final int WAITS = 0;
    private static final Configuration VOTERS = Configuration.of(1, 2, 3);
    private static final Group THREE = new Group(VOTERS.voters(), VOTERS.voters(), Kind.HAS_OTHER_SOURCES);

    @Test
    void theLongestLogOfTheLatestTermContinuesWhateverItsState() {
        assertThat(chosen(THREE, copy(1, ROLLED_BACK, 5), copy(2, ROLLED_BACK, 9), copy(3, INTACT, 7)))
                .isEqualTo(2);
        Copy later = new Copy(1, ROLLED_BACK, 2, 2, 9, 0, VOTERS, List.of());
        assertThat(chosen(THREE, later, copy(2, ROLLED_BACK, 9), copy(3, INTACT, 7)))
                .isEqualTo(1);
    }

    @Test
    void aTieGoesToTheIntactCopyAndThenToTheLowestBroker() {
        assertThat(chosen(THREE, copy(1, ROLLED_BACK, 5), copy(2, ROLLED_BACK, 5), copy(3, INTACT, 5)))
                .isEqualTo(3);
        assertThat(chosen(THREE, copy(3, ROLLED_BACK, 5), copy(2, ROLLED_BACK, 5), copy(1, INTACT, 4)))
                .isEqualTo(2);
    }

    @Test
    void everyReplicaMustAnswer() {
        assertThat(chosen(THREE, copy(1, ROLLED_BACK, 5), copy(2, ROLLED_BACK, 9)))
                .isEqualTo(WAITS);
    }

    @Test
    void theMetadataAlsoWaitsForAMemberThatOnlyAnotherCopyKnows() {
        Copy newest = new Copy(
                3, INTACT, 1, 1, 7, 0, new Configuration(VOTERS.voters(), NodeSet.of(4), NodeSet.EMPTY), List.of());
        Copy[] copies = {copy(1, ROLLED_BACK, 5), copy(2, ROLLED_BACK, 6), newest};
        assertThat(chosen(new Group(VOTERS.voters(), VOTERS.voters(), Kind.METADATA), copies))
                .isEqualTo(WAITS);
        assertThat(chosen(THREE, copies)).isEqualTo(3);
    }

    @Test
    void aVoterThatLostItsDiskBlocksTheRecoveryButANewcomerDoesNot() {
        assertThat(chosen(THREE, copy(1, ROLLED_BACK, 5), copy(2, LOST, 0), copy(3, INTACT, 7)))
                .isEqualTo(WAITS);
        Group growing = new Group(NodeSet.of(1, 2, 3, 4), VOTERS.voters(), Kind.HAS_OTHER_SOURCES);
        assertThat(chosen(
                        growing,
                        copy(1, ROLLED_BACK, 5),
                        copy(2, ROLLED_BACK, 6),
                        copy(3, INTACT, 7),
                        copy(4, LOST, 2)))
                .isEqualTo(3);
    }

    @Test
    void anIntactMajorityOfAnyConfigurationElectsItsOwnLeader() {
        assertThat(chosen(THREE, copy(1, ROLLED_BACK, 9), copy(2, INTACT, 5), copy(3, INTACT, 7)))
                .isEqualTo(WAITS);
        Copy alone = new Copy(3, INTACT, 1, 1, 4, 0, Configuration.of(3), List.of());
        assertThat(chosen(THREE, copy(1, ROLLED_BACK, 9), copy(2, ROLLED_BACK, 5), alone))
                .isEqualTo(WAITS);
    }

    @Test
    void aLongerLogOfAnEarlierTermBlocksTheRecoveryWhateverItKnowsToBeCommitted() {
        Copy later = new Copy(1, ROLLED_BACK, 2, 2, 5, 0, VOTERS, List.of());
        Copy committed = new Copy(3, INTACT, 1, 1, 7, 6, VOTERS, List.of());
        assertThat(chosen(THREE, later, copy(2, ROLLED_BACK, 1), committed)).isEqualTo(WAITS);
        assertThat(chosen(THREE, later, copy(2, ROLLED_BACK, 1), copy(3, INTACT, 6)))
                .isEqualTo(WAITS);
    }

    @Test
    void aGroupContinuesEmptyOnlyIfNoOtherPlaceCanHaveRecords() {
        Copy empty = new Copy(1, ROLLED_BACK, 0, 0, 0, 0, Configuration.NONE, List.of());
        assertThat(chosen(new Group(NodeSet.of(1), NodeSet.of(1), Kind.NEVER_MOVED), empty))
                .isEqualTo(1);
        assertThat(chosen(new Group(NodeSet.of(1), NodeSet.of(1), Kind.HAS_OTHER_SOURCES), empty))
                .isEqualTo(WAITS);
    }

    @Test
    void aCopyWithEntriesThatARecoveryGaveUpBlocksTheNextOneButALaggingCopyDoesNot() {
        int term = 900_000_000;
        Copy recovered = new Copy(3, INTACT, term, term, 20, 20, VOTERS, List.of(new Gap(term, 1, 7)));
        Copy lagging = copy(2, ROLLED_BACK, 5);
        assertThat(chosen(THREE, copy(1, ROLLED_BACK, 8), lagging, recovered)).isEqualTo(WAITS);
        assertThat(chosen(THREE, copy(1, ROLLED_BACK, 7), lagging, recovered)).isEqualTo(3);
        Copy ofAnotherRecovery =
                new Copy(1, ROLLED_BACK, term - 9, term - 9, 6, 6, VOTERS, List.of(new Gap(term - 9, 1, 3)));
        assertThat(chosen(THREE, ofAnotherRecovery, lagging, recovered)).isEqualTo(WAITS);
    }

    private static Copy copy(int broker, State state, long lastIndex) {
        return new Copy(broker, state, 1, 1, lastIndex, 0, VOTERS, List.of());
    }

    private static int chosen(Group group, Copy... copies) {
        return MostCompleteCopy.choose(group, List.of(copies)).map(Copy::broker).orElse(WAITS);
    }
}

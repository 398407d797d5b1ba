package io.flotilla.broker.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.core.FoundingRule.Found;
import io.flotilla.broker.core.FoundingRule.Join;
import io.flotilla.broker.core.FoundingRule.Refuse;
import io.flotilla.broker.core.FoundingRule.Step;
import io.flotilla.broker.core.FoundingRule.Wait;
import io.flotilla.broker.replica.ServingRules;
import io.flotilla.wire.message.ClusterIdentity;
import io.flotilla.wire.message.MetadataBegunResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@NullMarked
class FoundingRuleTest {
    private static final MetadataBegunResponse EMPTY = voter().build();

    private Set<Integer> voters = new TreeSet<>(Set.of(1, 2, 3));
    private ClusterIdentity known = new ClusterIdentity(null, null);
    private @Nullable String configuredId;

    @Test
    void theLowestVoterFoundsOnceAllAreEmpty() {
        assertThat(decide(1, Map.of(2, EMPTY, 3, EMPTY))).isEqualTo(new Found());
        assertWaits(decide(2, Map.of(1, EMPTY, 3, EMPTY)), "waiting for broker 1 to found");
    }

    @Test
    void aMajorityWaitsAndNamesTheSilentVoters() {
        assertWaits(decide(1, Map.of(2, EMPTY)), "waiting for broker 3:");
        assertWaits(decide(1, Map.of()), "waiting for brokers 2 and 3:");
    }

    @Test
    void oneVoterWithAClusterIsEnoughToJoinWithoutAVote() {
        var member = voter().begun(true).clusterId("id");

        assertThat(decide(1, Map.of(2, member.build()))).isEqualTo(new Join("id", false));
        assertThat(decide(1, Map.of(2, member.foundingId("founding").build()))).isEqualTo(new Join("founding", false));
    }

    @Test
    void aProcessThatTheFounderCountedVotesWithoutHearingTheOthers() {
        var founder = voter().foundingId("founding").counted(true);

        assertThat(decide(2, Map.of(1, founder.build()))).isEqualTo(new Join("founding", true));
        assertThat(decide(2, Map.of(1, founder.begun(true).build()))).isEqualTo(new Join("founding", true));
    }

    /** It may have voted for the silent voter, on a disk that it has lost. */
    @Test
    void anyOtherProcessVotesOnlyIfNoVoterHasSeenAnElection() {
        MetadataBegunResponse founder = voter().foundingId("founding").build();

        assertWaits(decide(2, Map.of(1, founder)), "waiting for broker 3:");
        assertThat(decide(2, Map.of(1, founder, 3, EMPTY))).isEqualTo(new Join("founding", true));
    }

    @Test
    void aFounderThatRestartsKeepsItsFoundingId() {
        known = new ClusterIdentity(null, "founding");

        assertThat(decide(1, Map.of(2, EMPTY, 3, EMPTY))).isEqualTo(new Join("founding", true));
    }

    @Test
    void votersWithDifferentListsFoundNothing() {
        MetadataBegunResponse other = voter().voters(List.of(1, 3, 4)).build();

        assertWaits(decide(1, Map.of(2, EMPTY, 3, other)), "waiting for broker 3 to name the same voters");
    }

    @Test
    void aBrokerThatIsNoVoterOnlyJoins() {
        assertWaits(decide(0, Map.of(1, EMPTY, 2, EMPTY, 3, EMPTY)), "waiting for a metadata voter");
        assertThat(decide(0, Map.of(3, voter().begun(true).clusterId("id").build())))
                .isEqualTo(new Join("id", false));
    }

    @Test
    void aSoleVoterFoundsWhenNobodyHasCalledIt() {
        voters = Set.of(1);

        assertThat(decide(1, Map.of())).isEqualTo(new Found());
    }

    @Test
    void aSoleVoterFoundsNoSecondClusterWhenBrokersOfOneCallIt() {
        voters = Set.of(1);
        known = new ClusterIdentity("theirs", null);

        assertRefuses(decide(1, Map.of()), "There is a cluster theirs");
    }

    @Test
    void aVoterThatHasLostOnlyItsMetadataPreventsAFounding() {
        assertWaits(decide(1, Map.of(2, EMPTY, 3, voter().clusterId("old").build())), "cluster old");
    }

    @Test
    void aWrongClusterIdIsRefusedBeforeTheBrokerStoresAnything() {
        configuredId = "mine";

        assertRefuses(decide(1, Map.of(2, voter().begun(true).clusterId("id").build())), "but this is cluster id");
        assertThat(decide(1, Map.of(2, voter().begun(true).clusterId("mine").build())))
                .isInstanceOf(Join.class);
    }

    private Step decide(int nodeId, Map<Integer, MetadataBegunResponse> answers) {
        return new FoundingRule(nodeId, voters, configuredId, ServingRules.SERVING)
                .decide(known, new TreeMap<>(answers));
    }

    private static MetadataBegunResponse.Builder voter() {
        return MetadataBegunResponse.builder().voters(List.of(1, 2, 3));
    }

    private static void assertWaits(Step step, String reason) {
        assertThat(step)
                .isInstanceOfSatisfying(
                        Wait.class, wait -> assertThat(wait.reason()).contains(reason));
    }

    private static void assertRefuses(Step step, String reason) {
        assertThat(step)
                .isInstanceOfSatisfying(
                        Refuse.class, stop -> assertThat(stop.reason()).contains(reason));
    }
}

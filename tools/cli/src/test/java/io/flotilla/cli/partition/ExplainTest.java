package io.flotilla.cli.partition;

import static io.flotilla.cli.ReportedReplicas.follower;
import static io.flotilla.cli.ReportedReplicas.leading;
import static io.flotilla.cli.ReportedReplicas.open;
import static io.flotilla.cli.ReportedReplicas.unopened;
import static io.flotilla.cli.ReportedReplicas.unreachableFollower;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ReportedReplicas;
import io.flotilla.client.explain.Explainer;
import io.flotilla.client.explain.Explanation;
import io.flotilla.client.explain.Recovery;
import io.flotilla.raft.core.ReplicationState;
import io.flotilla.wire.message.DescribeReplicasResponse.Gap;
import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import io.flotilla.wire.message.ReplicaCodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * What {@code partition explain} and {@code recover} say of the situations that people will meet, word for word, in {@code explain/*.txt} among
 * the test resources. With {@code -Dflotilla.docs.write=true} the words are written anew.
 */
class ExplainTest {
    private static final Path GOLDEN = Path.of("src", "test", "resources", "explain");

    private final ReportedReplicas now = new ReportedReplicas();
    private Path golden;

    @BeforeEach
    void nameGolden(TestInfo test) {
        golden = GOLDEN.resolve(test.getTestMethod().orElseThrow().getName() + ".txt");
    }

    private void assertGolden(String text) throws IOException {
        if (Boolean.getBoolean("flotilla.docs.write")) {
            Files.createDirectories(GOLDEN);
            Files.writeString(golden, text);
        }
        assertThat(text).isEqualTo(Files.readString(golden));
    }

    private static String text(Explanation explanation) {
        StringWriter text = new StringWriter();
        ExplanationFormat.print(explanation, new PrintWriter(text));
        return text.toString();
    }

    private static Explanation explanation(ReportedReplicas before, ReportedReplicas now) {
        return Explainer.explain(ReportedReplicas.TOPIC, 0, before.reports(), now.reports());
    }

    private String text() {
        return text(explanation(now, now));
    }

    @Test
    void allIsWell() throws IOException {
        now.with(
                        1,
                        leading(
                                1,
                                3,
                                101,
                                follower(2, ReplicationState.REPLICATE, 101),
                                follower(3, ReplicationState.REPLICATE, 101)))
                .with(2, open(3, 1, 101))
                .with(3, open(3, 1, 101));
        assertGolden(text());
    }

    @Test
    void brokenLinksPreventAnElection() {
        IntStream.rangeClosed(1, 3)
                .forEach(id -> now.with(id, open(3, -1, 101).electionCause("broker 2 went silent"))
                        .cut(id, id % 3 + 1));
        assertThat(text())
                .contains("No voter reaches a majority", "An election is needed because broker 2 went silent.")
                .doesNotContain("within seconds", "start broker");
    }

    @Test
    void oneFollowerIsDown() throws IOException {
        now.with(1, leading(1, 3, 101, follower(2, ReplicationState.REPLICATE, 101), unreachableFollower(3, 90)))
                .with(2, open(3, 1, 101))
                .unreachable(3);
        assertGolden(text());
    }

    @Test
    void aFollowerThatWasDownBeforeTheElectionIsNotBehindByTheWholeLog() {
        now.with(1, leading(1, 3, 101, follower(2, ReplicationState.REPLICATE, 99), unreachableFollower(3, 0)))
                .with(2, open(3, 1, 99))
                .unreachable(3);
        assertThat(explanation(now, now).replicas())
                .extracting(Explanation.Row::behind)
                .containsExactly(-1L, 2L, -1L);
    }

    @Test
    void theLeadersDiskIsFull() throws IOException {
        now.with(
                        1,
                        leading(
                                        1,
                                        3,
                                        101,
                                        follower(2, ReplicationState.REPLICATE, 101),
                                        follower(3, ReplicationState.REPLICATE, 101))
                                .problem("/data is short of space"))
                .with(2, open(3, 1, 101))
                .with(3, open(3, 1, 101));
        assertGolden(text());
    }

    @Test
    void aTransactionHoldsTheLastStableOffset() throws IOException {
        now.with(
                        1,
                        leading(
                                        1,
                                        3,
                                        101,
                                        follower(2, ReplicationState.REPLICATE, 101),
                                        follower(3, ReplicationState.REPLICATE, 101))
                                .lastStableOffset(40)
                                .txnProducerId(7)
                                .txnProducerEpoch((short) 2)
                                .txnFirstOffset(40)
                                .txnAgeMs(75_000))
                .with(2, open(3, 1, 101))
                .with(3, open(3, 1, 101));
        assertGolden(text());
    }

    @Test
    void theMajorityIsGone() throws IOException {
        now.unreachable(1).with(2, open(3, -1, 101)).unreachable(3);
        assertGolden(text());
    }

    @Test
    void nobodyAnswers() throws IOException {
        now.unreachable(1).unreachable(2).unreachable(3);
        assertGolden(text());
    }

    @Test
    void theLeaderIsCutOffFromItsFollowersAndDoesNotCommit() throws IOException {
        now.with(
                        1,
                        leading(1, 3, 101, unreachableFollower(2, 101), unreachableFollower(3, 101))
                                .lastIndex(116)
                                .syncedIndex(116))
                .with(2, open(3, -1, 101))
                .with(3, open(3, -1, 101))
                .cut(1, 2)
                .cut(1, 3);
        assertGolden(text());
    }

    @Test
    void aFormerLeaderHasNotNoticed() throws IOException {
        now.with(1, leading(1, 3, 101, unreachableFollower(2, 101), unreachableFollower(3, 101)))
                .with(2, leading(2, 4, 105, unreachableFollower(1, 101), follower(3, ReplicationState.REPLICATE, 105)))
                .with(3, open(4, 2, 105))
                .cut(1, 2)
                .cut(1, 3);
        assertGolden(text());
    }

    @Test
    void replicasHaveStoppedOrCannotBeOpened() throws IOException {
        now.with(1, open(3, -1, 101))
                .with(2, open(3, -1, 80).state(ReplicaCodes.STOPPED).problem("/data: Input/output error"))
                .with(
                        3,
                        unopened(ReplicaCodes.NOT_OPENED)
                                .problem("00000000000000000000.log: checksum mismatch at byte 4096"));
        assertGolden(text());
    }

    @Test
    void aMajorityIsThereAndElects() throws IOException {
        now.with(1, open(7, -1, 101)).with(2, open(8, -1, 101)).unreachable(3);
        assertGolden(text());
    }

    @Test
    void aFollowerGetsASnapshotAndAnotherOneHasASlowDisk() throws IOException {
        now.with(
                        1,
                        leading(
                                        1,
                                        3,
                                        5000,
                                        follower(2, ReplicationState.REPLICATE, 4000),
                                        follower(3, ReplicationState.SNAPSHOT, 0))
                                .commitIndex(4000))
                .with(2, open(3, 1, 4000).lastIndex(5000))
                .with(3, open(3, 1, 1));
        assertGolden(text());
    }

    @Test
    void replicasAreBeingMoved() throws IOException {
        now.with(
                        1,
                        leading(
                                        1,
                                        3,
                                        5000,
                                        follower(2, ReplicationState.REPLICATE, 5000),
                                        follower(3, ReplicationState.REPLICATE, 5000),
                                        unreachableFollower(4, 100))
                                .assigned(List.of(2, 3, 4, 1))
                                .adding(List.of(4))
                                .removing(List.of(1))
                                .learners(List.of(4)))
                .with(2, open(3, 1, 5000))
                .with(3, open(3, 1, 5000))
                .unreachable(4);
        assertGolden(text());
    }

    @Test
    void aReplicaHasLostItsDataAndIsTakenInAgain() throws IOException {
        now.with(
                        1,
                        leading(
                                        1,
                                        3,
                                        5000,
                                        follower(2, ReplicationState.REPLICATE, 5000),
                                        follower(3, ReplicationState.REPLICATE, 900))
                                .step("catching up, which waits for broker 3, which lacks 4100 entries"))
                .with(2, open(3, 1, 5000))
                .with(3, open(3, 1, 900).forgetful(true));
        assertGolden(text());
    }

    @Test
    void recordsOfTheOnlyReplicaAreDamaged() throws IOException {
        now.with(
                1,
                leading(1, 4, 102)
                        .voters(List.of(1))
                        .assigned(List.of(1))
                        .loss("00000000000000000000.log at byte 4096: CRC mismatch, from offset 45 on"));
        assertGolden(text());
    }

    @Test
    void allHaveLostPowerAndOneIsNotBackYet() throws IOException {
        now.with(1, open(7, -1, 101).incomplete(true))
                .with(2, open(8, -1, 99).incomplete(true))
                .unreachable(3);
        assertGolden(text() + recovery());
    }

    @Test
    void aNewLeaderHasNotCommittedYet() throws IOException {
        now.with(
                        2,
                        leading(2, 4, 102, unreachableFollower(1, 0), follower(3, ReplicationState.PROBE, 0))
                                .leading(false)
                                .commitIndex(101)
                                .transferTarget(3))
                .unreachable(1)
                .with(3, open(4, 2, 101));
        assertGolden(text());
    }

    @Test
    void aJointConfigurationNeedsBothMajorities() throws IOException {
        now.with(1, open(3, -1, 100).voters(List.of(3, 4, 5)).outgoing(List.of(1, 2, 3)))
                .with(2, open(3, -1, 100).voters(List.of(3, 4, 5)).outgoing(List.of(1, 2, 3)))
                .with(3, open(3, -1, 100).voters(List.of(3, 4, 5)).outgoing(List.of(1, 2, 3)))
                .unreachable(4)
                .unreachable(5);
        assertGolden(text());
    }

    @Test
    void whatMovesBetweenTwoLooksIsNotStuck() throws IOException {
        ReportedReplicas before = new ReportedReplicas()
                .with(
                        1,
                        leading(1, 3, 5000, follower(2, ReplicationState.REPLICATE, 4000), unreachableFollower(3, 10))
                                .commitIndex(4000))
                .with(2, open(3, 1, 4000).lastIndex(5000))
                .unreachable(3);
        now.with(
                        1,
                        leading(1, 3, 6000, follower(2, ReplicationState.REPLICATE, 5000), unreachableFollower(3, 10))
                                .commitIndex(5000))
                .with(2, open(3, 1, 5000).lastIndex(6000))
                .unreachable(3);
        assertGolden(text(explanation(before, now)));
    }

    private String recovery(Integer... historyOf) {
        StringWriter text = new StringWriter();
        List<Recovery> needed = Recovery.needed(now.reports(), Set.of(historyOf));
        RecoveryFormat.print(needed, new PrintWriter(text));
        if (!needed.isEmpty()) {
            RecoveryFormat.printAdvice(needed, false, List.of(historyOf), new PrintWriter(text));
        }
        return text.toString();
    }

    @Test
    void recoveryTellsWhatIsKeptAtRiskAndLost() throws IOException {
        now.unreachable(1)
                .with(2, open(3, -1, 101).lastIndex(106).syncedIndex(106).logEndOffset(105))
                .unreachable(3);
        assertGolden(recovery());
    }

    @Test
    void aPreviewOfAllSaysThatItMayLackPartitionsWhileTheMetadataHasNoLeader() {
        now.unreachable(1).with(2, open(3, -1, 101)).unreachable(3);
        Recovery topic = Recovery.needed(now.reports()).get(0);
        Recovery metadata = new Recovery(
                "__cluster_metadata",
                0,
                topic.quorum(),
                topic.survivors(),
                topic.survivor(),
                topic.lost(),
                topic.untold(),
                topic.histories(),
                topic.highestTerm(),
                topic.rolledBack());

        assertThat(advice(metadata, true)).contains("may be incomplete", "recover __cluster_metadata-0 alone");
        assertThat(advice(metadata, false)).doesNotContain("may be incomplete");
        assertThat(advice(topic, true)).doesNotContain("may be incomplete");
    }

    private static String advice(Recovery recovery, boolean all) {
        StringWriter text = new StringWriter();
        RecoveryFormat.printAdvice(List.of(recovery), all, List.of(), new PrintWriter(text));
        return text.toString();
    }

    @Test
    void recoveryChoosesTheSurvivorThatWouldWinAnElection() throws IOException {
        List<Integer> five = List.of(1, 2, 3, 4, 5);
        now.unreachable(1)
                .with(
                        2,
                        open(4, -1, 100)
                                .voters(five)
                                .lastTerm(3)
                                .lastIndex(120)
                                .syncedIndex(120)
                                .logEndOffset(119))
                .with(3, open(4, -1, 110).voters(five).lastTerm(4))
                .unreachable(4)
                .unreachable(5);
        assertGolden(recovery());
    }

    /** As when a broker has an earlier disk again while the one that knows better is down. */
    @Test
    void aMajorityWaitsForTheDiskOfAReplicaThatHasLostItsData() throws IOException {
        now.with(1, open(2, -1, 7).forgetful(true)).unreachable(2).with(3, open(2, -1, 12));
        assertGolden(text());
    }

    @Test
    void recoveryDoesNotTrustReplicasThatHaveLostTheirData() throws IOException {
        now.with(1, open(9, -1, 1).forgetful(true).voters(List.of()))
                .with(2, open(3, -1, 101))
                .with(3, open(9, -1, 1).forgetful(true).voters(List.of()));
        assertGolden(recovery());
    }

    @Test
    void recoveryPrefersAForgetfulReplicaThatHasMoreOfTheLog() {
        now.with(1, open(2, -1, 202).forgetful(true)).unreachable(2).with(3, open(2, -1, 101));

        Recovery recovery = Recovery.needed(now.reports()).get(0);

        assertThat(recovery.survivor()).isEqualTo(1);
        assertThat(recovery.survivors()).containsOnlyKeys(1, 3);
        assertThat(recovery.isPremature()).isFalse();
    }

    @Test
    void recoveryShowsDivergingHistoriesAndLetsTheOperatorChoose() {
        int term = 900_000_000;
        now.with(1, open(2, -1, 60).forgetful(true))
                .with(2, open(2, -1, 70).forgetful(true))
                .with(3, open(term, -1, 80).gaps(List.of(new Gap(term, 2, 50))));

        assertThat(recovery())
                .containsPattern("recovered +broker 3 ")
                .containsPattern("original +brokers 1, 2 ")
                .contains("--history-of BROKER")
                .doesNotContain("Recovers from");
        assertThat(recovery(1)).contains("Recovers from: broker 2", "--history-of 1");
        assertThat(recovery(3, 4)).contains("Recovers from: broker 3");
        assertThat(List.of(recovery(1, 3), recovery(4))).allMatch(text -> text.contains("Choose one"));
        assertThat(Recovery.needed(now.reports(), Set.of(1)).get(0).highestTerm())
                .isEqualTo(term);

        now.with(3, open(term, -1, 80).gaps(List.of(new Gap(term, 2, 70))));
        assertThat(recovery()).contains("Recovers from: broker 3").doesNotContain("diverge");
    }

    @Test
    void recoveryOffersTheHistoryOfAReplicaThatRefusesALiveLeader() {
        Replica.Builder original = open(7, -1, 60).lastTerm(2).forgetful(true).rolledBack(true);
        now.with(1, open(7, 1, 80).role((byte) ReplicaCodes.Role.LEADER.ordinal()))
                .with(2, open(7, 1, 80))
                .with(3, original);
        assertThat(recovery()).contains("nothing to recover");

        now.with(3, original.diverged(true));
        assertThat(recovery())
                .containsPattern("recovered +brokers 1, 2 ")
                .containsPattern("original +broker 3 ")
                .contains("Choose one");
        assertThat(recovery(3)).contains("Recovers from: broker 3");
        assertThat(recovery(2)).contains("Keeps its leader");
        assertThat(Recovery.needed(now.reports(), Set.of(2)).get(0).rolledBack())
                .containsOnlyKeys(3);
    }

    @Test
    void recoveryIgnoresAForgetfulReplicaWhoseLongerLogEndsInAnEarlierTerm() {
        now.with(1, open(9, -1, 202).lastTerm(2).forgetful(true))
                .with(2, open(9, -1, 101).lastTerm(9).forgetful(true))
                .with(3, open(9, -1, 101).lastTerm(9));

        assertThat(Recovery.needed(now.reports()).get(0).survivors()).containsOnlyKeys(3);
    }

    @Test
    void recoveryDoesNotAdviseWipingASurvivor() {
        now.with(1, open(2, -1, 202).forgetful(true))
                .with(2, open(2, -1, 150).forgetful(true))
                .unreachable(3);

        assertThat(recovery()).contains("More records may be on broker 3.").doesNotContain("wipe");
    }

    private static Replica.Builder empty(Integer... assigned) {
        return open(0, -1, 0)
                .highWatermark(0)
                .lastStableOffset(0)
                .logEndOffset(0)
                .forgetful(true)
                .voters(List.of())
                .assigned(List.of(assigned));
    }

    @Test
    void theDiskOfTheOnlyReplicaWasReplaced() throws IOException {
        now.with(1, empty(1));
        assertGolden(text() + recovery());
    }

    /** A replica whose log is damaged after an offset, and can be read again from another on. */
    private static Replica.Builder damaged(String problem, long soundEnd, long end, Integer... assigned) {
        return unopened(ReplicaCodes.NOT_OPENED)
                .problem(problem)
                .logStartOffset(0)
                .highWatermark(soundEnd)
                .logEndOffset(end)
                .assigned(List.of(assigned));
    }

    @Test
    void theLogOfTheOnlyReplicaIsDamaged() throws IOException {
        now.with(1, damaged("/data/orders-0/00000000000000000000.log at byte 4096: CRC mismatch", 600, 1000, 1));
        assertGolden(text() + recovery());
        assertThat(Recovery.needed(now.reports()).get(0).isPremature()).isFalse();
    }

    @Test
    void theLogOfTheOnlyReplicaIsGone() throws IOException {
        now.with(1, damaged("/data/orders-0 at byte 0: is missing, but index 40 was durable and committed", -1, 0, 1));
        assertGolden(text() + recovery());
    }

    /** As with the cluster's metadata, of which nothing else tells. */
    @Test
    void theOnlyReplicaIsDamagedAndNobodyKnowsWhoVotes() throws IOException {
        now.with(1, damaged("00000000000000000000.log at byte 4096: CRC mismatch", 10, 12));
        assertGolden(text());
        assertThat(Recovery.needed(now.reports())).isEmpty();
    }

    @Test
    void theLastReplicaIsDamaged() throws IOException {
        now.unreachable(1)
                .with(2, damaged("00000000000000000000.log at byte 4096: CRC mismatch", 600, 600, 1, 2, 3))
                .with(3, empty(1, 2, 3));
        assertGolden(recovery());
        assertThat(Recovery.needed(now.reports()).get(0).isPremature()).isTrue();
    }

    @Test
    void whatIsLeftIsEmptyAndOneBrokerDoesNotAnswer() throws IOException {
        now.with(1, empty(1, 2, 3)).with(2, empty(1, 2, 3)).unreachable(3);
        assertGolden(text() + recovery());
        assertThat(Recovery.needed(now.reports()).get(0).isPremature()).isTrue();
    }

    /** The partition is to move from a broker that is down to one that has nothing yet. */
    @Test
    void whoIsToHaveAReplicaOneDayIsNoVoter() throws IOException {
        now.with(1, empty(2, 1).adding(List.of(1)).removing(List.of(2))).unreachable(2);
        assertGolden(text() + recovery());
    }

    @Test
    void theBestThatIsLeftHasLostSomeOfWhatItHad() throws IOException {
        now.with(1, open(9, -1, 7).forgetful(true)).with(2, empty(1, 2, 3)).with(3, empty(1, 2, 3));
        assertGolden(recovery());
    }

    @Test
    void metadataDoesNotBeginAnew() {
        now.with(1, empty().topic("__cluster_metadata").adding(List.of()));
        assertThat(Recovery.needed(now.reports()))
                .allSatisfy(recovery -> assertThat(recovery.survivor()).isNegative());
    }

    @Test
    void recoveryIsNotOfferedWhileAMajorityIsThereOrSomebodyLeads() {
        now.with(1, open(7, -1, 101)).with(2, open(8, -1, 101)).unreachable(3);
        assertThat(Recovery.needed(now.reports())).isEmpty();
        ReportedReplicas led = new ReportedReplicas()
                .with(1, leading(1, 3, 101, unreachableFollower(2, 101), unreachableFollower(3, 101)))
                .unreachable(2)
                .unreachable(3);
        assertThat(Recovery.needed(led.reports())).isEmpty();
    }

    @Test
    void programsGetJson() throws IOException {
        now.unreachable(1).with(2, open(3, -1, 101)).unreachable(3);
        assertGolden(ExplanationFormat.json(explanation(now, now)));
    }
}

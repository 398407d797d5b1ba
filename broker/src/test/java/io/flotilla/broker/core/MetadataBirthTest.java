package io.flotilla.broker.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.peer.TestPeers;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.MetadataBegunResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Whom broker 1 takes for the metadata group when it starts without a metadata log. */
class MetadataBirthTest {
    private static final String ALONE = "1@a:9092";
    private static final String THREE = "1@a:9092,2@b:9092,3@c:9092";

    private final TestLoop loop = new TestLoop();
    private final Voters voters = new Voters();
    private String cluster;

    @Test
    void thoseWhoAllHaveNoneBeginAtOnce() {
        voters.begun.put(2, false);
        voters.begun.put(3, false);
        CompletableFuture<Collection<Integer>> members = start(THREE);
        loop.run();
        assertThat(members).isCompletedWithValueMatching(found -> found.containsAll(List.of(1, 2, 3)));
    }

    @Test
    void aMajorityBeginsWithoutOneThatDoesNotAnswerAfterAWhile() {
        voters.begun.put(2, false);
        CompletableFuture<Collection<Integer>> members = start(THREE);
        loop.advance(900);
        assertThat(members).isNotDone();
        loop.advance(200);
        assertThat(members).isCompletedWithValueMatching(found -> found.size() == 3);
    }

    /** Or two brokers that have lost their disks would begin anew, and leave the third and its metadata behind. */
    @Test
    void oneThatAnswersLaterThanAMajorityIsHeard() {
        voters.begun.put(2, false);
        CompletableFuture<Collection<Integer>> members = start(THREE);
        loop.advance(500);
        voters.begun.put(3, true);
        loop.advance(200);
        assertThat(members).isCompletedWithValue(List.of());
    }

    /** One that cannot tell yet may have metadata. */
    @Test
    void noMajorityBeginsNothing() {
        voters.failing = 2;
        CompletableFuture<Collection<Integer>> members = start(THREE);
        loop.advance(5_000);
        assertThat(members).isNotDone();
        voters.begun.put(3, false);
        loop.advance(200);
        assertThat(members).isCompletedWithValueMatching(found -> found.size() == 3);
    }

    @Test
    void aBrokerOfItsOwnBeginsAtOnce() {
        assertThat(start(null)).isCompletedWithValueMatching(found -> found.equals(Set.of(1)));
    }

    @Test
    void theOnlyVoterBeginsWhenNobodyHasCalledIt() {
        CompletableFuture<Collection<Integer>> members = start(ALONE);
        loop.advance(1_100);
        assertThat(members).isCompletedWithValueMatching(found -> found.size() == 1);
    }

    /** It was the first of a cluster that others joined, and has lost its disk. */
    @Test
    void theOnlyVoterFoundsNoSecondClusterWhenBrokersOfOneCallIt() {
        CompletableFuture<Collection<Integer>> members = start(ALONE);
        loop.advance(500);
        cluster = "theirs";
        loop.advance(600);
        assertThat(members)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("There is a cluster theirs");
    }

    /** A log may be there without an entry: whoever learnt from it would vote for nobody, and no cluster would begin. */
    @Test
    void doesNotSayThatItsLogHasBegunBeforeItIsOpen() {
        assertThat(birth(THREE, true).begun()).isCompletedExceptionally();
        assertThat(birth(THREE, false).begun()).isCompletedWithValue(false);
    }

    private CompletableFuture<Collection<Integer>> start(String quorum) {
        return birth(quorum, false).members();
    }

    private MetadataBirth birth(String quorum, boolean hasLog) {
        Map<String, String> properties = new TreeMap<>(Map.of("node.id", "1"));
        if (quorum != null) {
            properties.put("controller.quorum.voters", quorum);
            properties.put("listeners", "PLAINTEXT://a:9092");
        }
        return new MetadataBirth(BrokerConfig.of(properties), hasLog, loop, voters, () -> cluster, () -> null);
    }

    /** The other voters: those that are reached say whether their metadata log has begun. */
    private static final class Voters extends TestPeers {
        final Map<Integer, Boolean> begun = new TreeMap<>();
        /** Answers with an error. */
        int failing;

        @Override
        @SuppressWarnings("unchecked") // as the api says
        public <R extends ApiMessage> CompletableFuture<R> call(
                int nodeId, ApiKey api, short version, ApiMessage request, long timeoutMs) {
            if (nodeId == failing) {
                short error = ErrorCode.LEADER_NOT_AVAILABLE.code();
                return (CompletableFuture<R>)
                        CompletableFuture.completedFuture(new MetadataBegunResponse(error, false));
            }
            Boolean answer = begun.get(nodeId);
            return answer == null
                    ? CompletableFuture.failedFuture(new IllegalStateException("not reached"))
                    : (CompletableFuture<R>)
                            CompletableFuture.completedFuture(new MetadataBegunResponse((short) 0, answer));
        }
    }
}

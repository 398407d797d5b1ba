package io.flotilla.broker.api.data;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Fetches from replicas that do not lead, or no longer. */
class FollowerFetchTest extends FetchFixture {
    @Test
    void followersServeWhatTheyKnowToBeCommitted() {
        cluster.produce(leader, Batches.of("a"));
        cluster.awaitEqualReplicas();
        handler = handler(follower);
        assertThat(records(fetchNow(from(0)))).containsExactly("0:a");
    }

    @Test
    void aFollowerThatIsBehindWaitsInsteadOfCallingAnOffsetOutOfRange() {
        cluster.cutOff(follower);
        int serving = leader == follower ? cluster.awaitLeaderOtherThan(follower) : cluster.awaitLeader();
        cluster.produce(serving, Batches.of("a"));
        handler = handler(follower);
        CompletableFuture<FetchResponse> answer =
                fetch(request(topic(TOPIC, from(1))).maxWaitMs(60_000));
        assertThat(answer).isNotDone();
        cluster.reconnect(follower);
        cluster.produce(serving, Batches.of("b"));
        cluster.await(answer::isDone);
        assertThat(records(only(answer))).containsExactly("1:b");
    }

    @Test
    void aFollowerThatDoesNotCatchUpSendsTheConsumerBackToTheLeader() {
        cluster.produce(leader, Batches.of("a"));
        cluster.awaitEqualReplicas();
        handler = handler(follower);
        CompletableFuture<FetchResponse> answer = fetch(request(topic(TOPIC, from(2))));
        assertThat(answer).isNotDone();
        cluster.loop.advance(500);
        assertError(only(answer), ErrorCode.OFFSET_NOT_AVAILABLE);
    }

    @Test
    void aNewLeaderWaitsForItsFirstCommitBeforeItReportsAHighWatermark() {
        cluster.produce(leader, Batches.of("a"));
        cluster.awaitEqualReplicas();
        cluster.cutOff(leader);
        handler = handler(cluster.electWithoutCommit(leader));
        CompletableFuture<FetchResponse> answer = fetch(request(topic(TOPIC, from(0))));
        assertThat(answer).isNotDone();
        cluster.letCommit();
        cluster.await(answer::isDone);
        assertThat(records(only(answer))).containsExactly("0:a");
    }

    @Test
    void aNewLeaderThatCannotCommitStillServesItsRecords() {
        cluster.produce(leader, Batches.of("a"));
        cluster.awaitEqualReplicas();
        cluster.cutOff(leader);
        handler = handler(cluster.electWithoutCommit(leader));
        CompletableFuture<FetchResponse> answer = fetch(request(topic(TOPIC, from(0))));
        cluster.await(answer::isDone);
        assertThat(records(only(answer))).containsExactly("0:a");
    }

    @Test
    void aLeaderThatWasDeposedDoesNotDenyWhatItsSuccessorHasAcknowledged() {
        int next = cluster.depose(leader);
        cluster.produce(next, Batches.of("a", "b"));
        CompletableFuture<FetchResponse> answer = fetch(request(topic(TOPIC, from(2))));
        cluster.await(answer::isDone);
        assertError(only(answer), ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
}

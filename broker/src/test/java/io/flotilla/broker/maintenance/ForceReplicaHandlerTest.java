package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.request.TestClient;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Going on without a majority, because somebody said so. */
class ForceReplicaHandlerTest {
    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final TestClient client = new TestClient(cluster);
    private int leader;
    private int survivor;

    @BeforeEach
    void produce() {
        leader = cluster.awaitLeader();
        survivor = leader % 3 + 1;
        cluster.produce(leader, Batches.of("a", "b"));
        cluster.awaitEqualReplicas();
    }

    private CompletableFuture<ForceReplicaResponse> force(int broker, int term, long lastIndex) {
        ForceReplicaHandler handler =
                new ForceReplicaHandler(cluster.broker(broker).replicas(), cluster::image, cluster.loop, List::of);
        ForceReplicaRequest request = ForceReplicaRequest.builder()
                .topicId(TestCluster.topicId(TestCluster.TOPIC))
                .partition(0)
                .term(term)
                .lastIndex(lastIndex)
                .build();
        return client.ask(handler, 0, request);
    }

    private CompletableFuture<ForceReplicaResponse> force(int broker) {
        Replica replica = cluster.replica(broker);
        return force(broker, replica.term(), replica.group().core().lastIndex());
    }

    private void loseTheOthers() {
        for (int broker = 1; broker <= 3; broker++) {
            if (broker != survivor) {
                cluster.kill(broker);
            }
        }
        cluster.loop.advance(3000);
    }

    @Test
    void nothingHappensByItself() {
        loseTheOthers();
        cluster.loop.advance(600_000);
        assertThat(cluster.leader()).isNull();
        assertThat(cluster.replica(survivor).group().core().configuration()).isEqualTo(Configuration.of(1, 2, 3));
    }

    @Test
    void theSurvivorGoesOnWithWhatItHasAndKeepsToItOverARestart() {
        loseTheOthers();
        CompletableFuture<ForceReplicaResponse> answer = force(survivor);
        cluster.await(answer::isDone);
        assertThat(answer.join().errorCode()).isZero();
        assertThat(answer.join().highWatermark()).isEqualTo(2);
        assertThat(cluster.replica(survivor).group().core().configuration().voters())
                .isEqualTo(NodeSet.of(survivor));
        cluster.produce(survivor, Batches.of("c"));

        cluster.kill(survivor);
        cluster.start(survivor);
        assertThat(cluster.awaitLeader()).isEqualTo(survivor);
        assertThat(cluster.records(survivor)).containsExactly("0:a", "1:b", "2:c");
    }

    @Test
    void aSurvivorWithASlowDiskLeadsWithoutAnotherElection() {
        loseTheOthers();
        cluster.broker(survivor).holdDisk();
        CompletableFuture<ForceReplicaResponse> answer = force(survivor);
        int asked = cluster.replica(survivor).term();
        cluster.loop.advance(3000);
        cluster.broker(survivor).releaseDisk();
        cluster.await(answer::isDone);
        assertThat(answer.join().errorMessage()).isNull();
        assertThat(answer.join().term()).isEqualTo(asked);
    }

    @Test
    void aSurvivorThatHandsOverAtOnceHasRecoveredAllTheSame() {
        loseTheOthers();
        cluster.replaceDisk(leader);
        cluster.start(leader);
        cluster.reassign(leader);
        cluster.loop.advance(3000);

        CompletableFuture<ForceReplicaResponse> answer = force(survivor);
        cluster.await(answer::isDone);

        assertThat(cluster.leader()).isEqualTo(leader);
        assertThat(answer.join().errorMessage()).isNull();
        assertThat(cluster.records(leader)).containsExactly("0:a", "1:b");
    }

    @Test
    void whatHasALeaderIsLeftAlone() {
        ForceReplicaResponse follower = force(survivor).join();
        assertThat(follower.errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
        assertThat(follower.errorMessage()).isEqualTo("node " + leader + " leads, and lives");
        assertThat(force(leader).join().errorMessage()).isEqualTo("this replica leads");
        assertThat(cluster.awaitLeader()).isEqualTo(leader);
    }

    @Test
    void whatHasChangedSinceItWasLookedAtIsLeftAlone() {
        loseTheOthers();
        int term = cluster.replica(survivor).term();
        long lastIndex = cluster.replica(survivor).group().core().lastIndex();
        assertThat(force(survivor, term - 1, lastIndex).join().errorMessage()).contains("has changed");
        assertThat(force(survivor, term, lastIndex - 1).join().errorMessage()).contains("has changed");
        assertThat(cluster.leader()).isNull();
    }

    private void replaceDisk(int broker) {
        cluster.stop(broker);
        cluster.replaceDisk(broker);
        cluster.start(broker);
    }

    private void recover(int broker) {
        CompletableFuture<ForceReplicaResponse> answer = force(broker);
        cluster.await(answer::isDone);
        assertThat(answer.join().errorMessage()).isNull();
        assertThat(answer.join().highWatermark()).isZero();
        assertThat(cluster.awaitLeader()).isEqualTo(broker);
    }

    @Test
    @Tag("full")
    void theOnlyReplicaOnAnEmptyDiskBeginsAnewWhenSomebodySaysSo() {
        cluster.reassign(1);
        cluster.await(() -> !cluster.assignment().isPending());
        replaceDisk(1);
        cluster.loop.advance(600_000);
        assertThat(cluster.leader()).as("nothing is given up unasked").isNull();

        recover(1);
        cluster.produce(1, Batches.of("c"));
        cluster.kill(1);
        cluster.start(1);
        assertThat(cluster.awaitLeader()).isEqualTo(1);
        assertThat(cluster.records(1)).containsExactly("0:c");
    }

    @Test
    @Tag("full")
    void aPartitionThatHasLostAllItsDisksBeginsAnewAndTakesInTheOthersAgain() {
        cluster.stopAll();
        for (int broker = 1; broker <= 3; broker++) {
            cluster.replaceDisk(broker);
        }
        cluster.startAll();
        cluster.loop.advance(600_000);
        assertThat(cluster.leader()).isNull();

        recover(survivor);
        cluster.produce(survivor, Batches.of("c"));
        cluster.await(() -> cluster.replica(survivor)
                .group()
                .core()
                .configuration()
                .voters()
                .equals(NodeSet.of(1, 2, 3)));
        cluster.kill(survivor);
        int next = cluster.awaitLeaderOtherThan(survivor);
        cluster.produce(next, Batches.of("d"));
        assertThat(cluster.records(next)).containsExactly("0:c", "1:d");
    }

    /** Brokers and clients believe only in the latest term they have heard of. */
    @Test
    @Tag("full")
    void whoBeginsAnewIsKnownToThoseWhoRememberLaterTerms() {
        cluster.reassign(1);
        cluster.await(() -> !cluster.assignment().isPending());
        replaceDisk(1);
        recover(1);
        for (int restart = 0; restart < 3; restart++) {
            cluster.kill(1);
            cluster.start(1);
            cluster.awaitLeader();
        }
        int before = cluster.replica(1).term();
        cluster.loop.advance(600_000);
        replaceDisk(1);
        recover(1);
        assertThat(cluster.replica(1).term()).isGreaterThan(before);
    }

    private void restartOn(String directory) {
        cluster.stop(1);
        for (String other : List.of("/data", "/data2")) {
            cluster.broker(1).removeDirectory(other);
        }
        cluster.broker(1).addDirectory(directory);
        cluster.start(1);
        cluster.awaitElections();
    }

    /** Each disk has a log that would be the only replica if the other had never been. */
    @Test
    void ofTwoDisksThatTakeTurnsOnlyTheOneLeadsThatWasRecoveredLast() {
        cluster.reassign(1);
        cluster.await(() -> !cluster.assignment().isPending());
        restartOn("/data2");
        recover(1);
        cluster.produce(1, Batches.of("c"));

        restartOn("/data");
        assertThat(cluster.leader()).isNull();
        restartOn("/data2");
        assertThat(cluster.leader()).isEqualTo(1);
        assertThat(cluster.records(1)).containsExactly("0:c");

        int remembered = cluster.replica(1).term();

        restartOn("/data");
        CompletableFuture<ForceReplicaResponse> answer = force(1);
        cluster.await(answer::isDone);
        assertThat(answer.join().errorMessage()).isNull();
        assertThat(answer.join().term())
                .as("who has heard of the other leader follows this one")
                .isGreaterThan(remembered);
        cluster.produce(1, Batches.of("d"));
        restartOn("/data2");
        assertThat(cluster.leader()).isNull();
        restartOn("/data");
        assertThat(cluster.leader()).isEqualTo(1);
        assertThat(cluster.records(1)).containsExactly("0:a", "1:b", "2:d");
    }

    @Test
    void anOnlyReplicaIsNotRecoveredWhileNobodyCanBeTold() {
        cluster.reassign(1);
        cluster.await(() -> !cluster.assignment().isPending());
        replaceDisk(1);
        cluster.holdMetadata(true);
        CompletableFuture<ForceReplicaResponse> answer = force(1);
        cluster.loop.advance(5_000);
        assertThat(answer).isNotDone();
        cluster.loop.advance(6_000);
        assertThat(answer.join().errorMessage()).contains("recover __cluster_metadata-0 first");
        assertThat(cluster.leader()).isNull();
        cluster.holdMetadata(false);
        recover(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lostReplicasThatReturnFollowTheSurvivor(boolean knowWhatWasCommitted) {
        recoverBehindTheOthers(knowWhatWasCommitted);
        cluster.await(() -> cluster.records(leader).size() == 4);
        assertThat(cluster.replica(leader).failure()).isNull();
        assertThat(cluster.records(leader)).containsExactly("0:a", "1:b", "2:c", "3:d");
    }

    /** The others acknowledge a record that the survivor lacks, are lost, and come back when the survivor has gone on. */
    private void recoverBehindTheOthers(boolean marked) {
        cluster.cutOff(survivor);
        cluster.produce(cluster.awaitLeader(), Batches.of("only on the others"));
        cluster.loop.advance(1000);
        for (int broker = 1; broker <= 3; broker++) {
            if (marked && broker != survivor) {
                cluster.broker(broker).markCommitted();
            }
        }
        loseTheOthers();
        cluster.reconnect(survivor);
        CompletableFuture<ForceReplicaResponse> answer = force(survivor);
        cluster.await(answer::isDone);
        cluster.produce(survivor, Batches.of("c"));
        for (int broker = 1; broker <= 3; broker++) {
            if (broker != survivor) {
                cluster.start(broker);
            }
        }
        cluster.loop.advance(10_000);
        assertThat(cluster.awaitLeader()).isEqualTo(survivor);
        cluster.produce(survivor, Batches.of("d"));
        cluster.loop.advance(1000);
    }
}

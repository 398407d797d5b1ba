package io.flotilla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.TooManyOpenFilesException;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers with two log directories, of which one fails, and perhaps comes back. */
class DirectoryFailureTest {
    private static final String OTHER = "other";
    private static final int VICTIM = 2;

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    private final TestCluster cluster = new TestCluster(1, Map.of());
    private final List<String> expected = new ArrayList<>();

    @BeforeEach
    void start() {
        for (int id = 1; id <= 3; id++) {
            cluster.broker(id).addDirectory("/data2");
        }
        cluster.startAll();
        cluster.awaitLeader();
        cluster.createTopic(OTHER, 1);
        assertThat(path(cluster.replica(VICTIM))).isEqualTo("/data");
        assertThat(path(cluster.replica(OTHER, VICTIM))).isEqualTo("/data2");
        produce("a");
        cluster.awaitEqualReplicas();
    }

    @AfterEach
    void stop() {
        cluster.stopAll();
    }

    /** The votes it gave are remembered where its log was, and it is made anew elsewhere. */
    @Test
    void aLogThatIsGoneWhileItsDirectoryIsThereIsNotTakenForANewOne() throws IOException {
        cluster.stop(VICTIM);
        SmallFiles.deleteDirectory(cluster.broker(VICTIM).files, Path.of("/data", TestCluster.TOPIC + "-0"));
        cluster.start(VICTIM);
        assertThat(path(cluster.replica(VICTIM))).isEqualTo("/data2");
        assertThat(cluster.replica(VICTIM).group().core().isForgetful()).isTrue();
    }

    @Test
    void everyBrokerKnowsThatAReplicaInAFailedDirectoryIsOfflineUntilItIsReCreated() {
        failSyncs(VICTIM, "/data");
        produce("b");
        awaitOffline(VICTIM);
        assertThat(cluster.broker(1).leaders().offline(cluster.replica(OTHER, 1).id()))
                .isEqualTo(NodeSet.EMPTY);
        cluster.register(VICTIM);
        awaitTakenIn(VICTIM);
        awaitOffline();
    }

    @Test
    void anOnlyReplicaIsOfflineAndNoLeaderAcrossRestartsUntilItsDirectoryIsBack() {
        cluster.reassign(VICTIM);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.awaitLeader();
        failSyncs(VICTIM, "/data");
        assertThat(cluster.produce(VICTIM, Batches.of("b")).error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        awaitOffline(VICTIM);
        assertThat(cluster.knownLeader(1)).isEqualTo(-1);

        cluster.stop(VICTIM);
        heal(VICTIM);
        cluster.broker(VICTIM).breakDirectory("/data", true);
        cluster.start(VICTIM);
        cluster.awaitElections();
        awaitOffline(VICTIM);

        cluster.stop(VICTIM);
        cluster.broker(VICTIM).breakDirectory("/data", false);
        cluster.start(VICTIM);
        awaitOffline();
        cluster.await(() -> cluster.knownLeader(1) == VICTIM);
    }

    private void awaitOffline(int... brokers) {
        PartitionId id = new PartitionId(TestCluster.topicId(TestCluster.TOPIC), 0);
        cluster.await(() -> cluster.brokersRunning(true).stream()
                .allMatch(broker -> cluster.broker(broker).leaders().offline(id).equals(NodeSet.of(brokers))));
    }

    /** It concerns one replica, not the directory, and others have what was there. */
    @Test
    void aSectorThatTheDiskDoesNotGiveIsRepairedBeforeTheReplicaIsOpened() throws IOException {
        cluster.stop(VICTIM);
        Path log = Path.of("/data", TestCluster.TOPIC + "-0", "00000000000000000000.log");
        cluster.broker(VICTIM).files.spoil(log, 0);
        cluster.start(VICTIM);
        cluster.await(() -> cluster.replica(VICTIM) != null);
        assertThat(path(cluster.replica(VICTIM))).isEqualTo("/data");
        assertThat(isForgetful(VICTIM)).isFalse();
        produce("b");
        awaitTakenIn(VICTIM);
        assertThat(cluster.broker(VICTIM).directory("/data").failure()).isNull();
    }

    @Test
    void aSectorThatIsToBeWrittenInPartAndCannotBeReadIsRepairedMeanwhile() throws IOException {
        Path log = Path.of("/data", TestCluster.TOPIC + "-0", "00000000000000000000.log");
        cluster.broker(VICTIM).markCommitted();
        cluster.broker(VICTIM).files.spoil(log, 0);
        Replica before = cluster.replica(VICTIM);
        produce("b");
        cluster.await(() -> cluster.replica(VICTIM) != null && cluster.replica(VICTIM) != before);
        assertThat(path(cluster.replica(VICTIM))).isEqualTo("/data");
        assertThat(isForgetful(VICTIM)).isFalse();
        produce("c");
        awaitTakenIn(VICTIM);
        assertThat(cluster.broker(VICTIM).directory("/data").failure()).isNull();
    }

    private static String path(Replica replica) {
        return replica.directory().path().toString();
    }

    private void produce(String value) {
        ProduceResult result = cluster.produce(cluster.awaitLeader(), Batches.of(value));
        assertThat(result.error()).isEqualTo(ErrorCode.NONE);
        expected.add(result.baseOffset() + ":" + value);
    }

    private void failSyncs(int broker, String directory) {
        cluster.broker(broker).files.setFaults((operation, path) -> {
            if (operation == Operation.SYNC && path.startsWith(Path.of(directory))) {
                throw new IOException("broken");
            }
        });
    }

    /** A directory fails after its broker has registered with it, and before its replicas are opened. */
    private void failRegistration(int broker, String directory) {
        cluster.broker(broker).files.setFaults((operation, path) -> {
            if (path.equals(Path.of(directory, "registered"))) {
                throw new IOException("broken");
            }
        });
    }

    private void heal(int broker) {
        cluster.broker(broker).files.setFaults((operation, path) -> {});
    }

    /** The victim's replica is made anew in the other directory after its own has failed, and the broker stops. */
    private void stopWithReplicaElsewhere() {
        failSyncs(VICTIM, "/data");
        produce("b");
        cluster.await(() -> cluster.replica(VICTIM).isFailed());
        cluster.register(VICTIM);
        awaitTakenIn(VICTIM);
        cluster.stop(VICTIM);
    }

    private boolean isForgetful(int broker) {
        return cluster.replica(broker).group().core().isForgetful();
    }

    private void awaitTakenIn(int broker) {
        cluster.await(() -> cluster.replica(broker) != null && !isForgetful(broker));
        cluster.awaitEqualReplicas();
        assertThat(cluster.records(broker)).isEqualTo(expected);
    }

    private List<String> names(int broker, String directory) throws IOException {
        return cluster.broker(broker).files.list(Path.of(directory));
    }

    /** How many logs have been set aside in {@code /data}. */
    private long strays(int broker) {
        try {
            return names(broker, "/data").stream()
                    .filter(name -> name.endsWith("-stray"))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void onlyItsReplicasStopAndAreMadeAnewElsewhere() {
        failSyncs(VICTIM, "/data");
        produce("b");
        cluster.await(() -> cluster.replica(VICTIM).isFailed());
        assertThat(cluster.replica(OTHER, VICTIM).isServing()).isTrue();
        assertThat(cluster.replica(VICTIM).failure()).contains("/data").contains("broken");
        // Before metadata knows that the directory is away, a restart would take what is in it for the truth.
        cluster.loop.advance(5_000);
        assertThat(cluster.replica(VICTIM).isFailed()).isTrue();
        cluster.register(VICTIM);
        cluster.await(() ->
                cluster.replica(VICTIM) != null && !cluster.replica(VICTIM).isFailed());
        assertThat(path(cluster.replica(VICTIM))).isEqualTo("/data2");
        awaitTakenIn(VICTIM);
        produce("c");
        heal(VICTIM);
    }

    @Test
    void whatIsMadeAnewDoesNotVoteBeforeItsGroupHasTakenItIn() {
        failSyncs(VICTIM, "/data");
        produce("b");
        cluster.await(() -> cluster.replica(VICTIM).isFailed());
        cluster.cutOff(VICTIM);
        cluster.register(VICTIM);
        cluster.await(() ->
                cluster.replica(VICTIM) != null && !cluster.replica(VICTIM).isFailed());
        assertThat(isForgetful(VICTIM)).isTrue();
        cluster.reconnect(VICTIM);
        awaitTakenIn(VICTIM);
        heal(VICTIM);
    }

    @Test
    void aDirectoryThatReturnsAfterwardsIsNotBelieved() throws IOException {
        stopWithReplicaElsewhere();
        heal(VICTIM);
        produce("c");
        cluster.start(VICTIM);
        assertThat(path(cluster.replica(VICTIM))).isEqualTo("/data2");
        assertThat(isForgetful(VICTIM)).isFalse();
        awaitTakenIn(VICTIM);
        assertThat(names(VICTIM, "/data")).doesNotContain("topic-0").anyMatch(name -> name.endsWith("-stray"));
        cluster.stop(VICTIM);
        cluster.start(VICTIM);
        awaitTakenIn(VICTIM);
    }

    @Test
    void aDirectoryThatReturnsBeforeAnotherReplicaWasTakenInIsAsGoodAsEver() throws IOException {
        for (int broker = 1; broker <= 3; broker++) {
            cluster.stop(broker);
        }
        cluster.broker(VICTIM).breakDirectory("/data", true);
        cluster.start(VICTIM);
        assertThat(path(cluster.replica(VICTIM))).isEqualTo("/data2");
        assertThat(isForgetful(VICTIM)).isTrue();
        cluster.stop(VICTIM);
        cluster.broker(VICTIM).breakDirectory("/data", false);
        cluster.start(VICTIM);
        assertThat(path(cluster.replica(VICTIM))).isEqualTo("/data");
        assertThat(isForgetful(VICTIM)).isFalse();
        assertThat(names(VICTIM, "/data2")).doesNotContain("topic-0").anyMatch(name -> name.endsWith("-stray"));
        // Two of three are a majority only if this one counts.
        cluster.start(1);
        produce("b");
        cluster.start(3);
        cluster.awaitEqualReplicas();
        assertThat(cluster.records(3)).isEqualTo(expected);
    }

    @Test
    void aDirectoryThatReturnsRemembersNothingWhileOneIsAwayThatMayKnowMore() throws IOException {
        stopWithReplicaElsewhere();
        heal(VICTIM);
        cluster.broker(VICTIM).breakDirectory("/data2", true);
        cluster.stop(1);
        cluster.stop(3);
        cluster.start(VICTIM);
        assertThat(path(cluster.replica(VICTIM))).isEqualTo("/data");
        assertThat(isForgetful(VICTIM)).isTrue();
        cluster.start(1);
        cluster.start(3);
        awaitTakenIn(VICTIM);
        produce("c");
        cluster.stop(VICTIM);
        cluster.broker(VICTIM).breakDirectory("/data2", false);
        cluster.start(VICTIM);
        // The newer one by far, whatever the other has been once.
        assertThat(path(cluster.replica(VICTIM))).isEqualTo("/data");
        awaitTakenIn(VICTIM);
        assertThat(names(VICTIM, "/data2")).doesNotContain("topic-0");
    }

    /** It would vote as if it knew all that its replica has promised. */
    @Test
    void aDirectoryThatCannotNoteThatItRemembersNothingIsNotUsed() {
        stopWithReplicaElsewhere();
        cluster.broker(VICTIM).breakDirectory("/data2", true);
        cluster.broker(VICTIM).files.setFaults((operation, path) -> {
            if (path.equals(Path.of("/data/topic-0/forgetful")) && operation.isChange()) {
                throw new IOException("broken");
            }
        });
        cluster.start(VICTIM);
        assertThat(cluster.broker(VICTIM).directory("/data").failure()).isNotNull();
        assertThat(cluster.replica(VICTIM)).isNull();
    }

    /** The others may have dropped tombstones since, and what those delete would stay in it. */
    @Test
    void aCompactedLogInADirectoryThatReturnsIsCopiedAnewOnceThereIsALeader() {
        failSyncs(VICTIM, "/data");
        produce("b");
        cluster.await(() -> cluster.replica(VICTIM).isFailed());
        cluster.register(VICTIM);
        awaitTakenIn(VICTIM);
        cluster.configureTopic(Map.of("cleanup.policy", "compact"));
        cluster.stop(VICTIM);
        heal(VICTIM);
        cluster.broker(VICTIM).breakDirectory("/data2", true);
        cluster.stop(1);
        cluster.stop(3);
        cluster.start(VICTIM);
        cluster.loop.advance(5_000);
        // As long as nobody else has it, it may be all that is left.
        assertThat(cluster.replica(VICTIM).logEndOffset()).isPositive();
        cluster.start(1);
        cluster.start(3);
        cluster.await(() -> strays(VICTIM) == 1);
        awaitTakenIn(VICTIM);
        cluster.stop(VICTIM);
        cluster.start(VICTIM);
        awaitTakenIn(VICTIM);
        assertThat(strays(VICTIM)).isEqualTo(1);
    }

    @Test
    void theOnlyReplicaWaitsForItsDirectory() {
        cluster.reassign(VICTIM);
        cluster.await(() -> !cluster.assignment().isPending());
        produce("b");
        cluster.stop(VICTIM);
        cluster.broker(VICTIM).breakDirectory("/data", true);
        cluster.start(VICTIM);
        assertThat(cluster.replica(VICTIM)).isNull();
        assertThat(cluster.broker(VICTIM).replicas().damaged().values())
                .singleElement()
                .asString()
                .contains("no other broker has a replica");
        cluster.stop(VICTIM);
        cluster.broker(VICTIM).breakDirectory("/data", false);
        cluster.start(VICTIM);
        produce("c");
        assertThat(cluster.records(VICTIM)).isEqualTo(expected);
    }

    /** Who can open no files knows nothing of a directory, good or bad. */
    @Test
    void aDirectoryIsNotGivenUpBecauseTooManyFilesAreOpen() {
        cluster.broker(VICTIM).files.setFaults((operation, path) -> {
            if (path.equals(Path.of("/data", "registered"))) {
                throw new TooManyOpenFilesException(path, null);
            }
        });
        CompletableFuture<Void> settled = cluster.broker(VICTIM).replicas().settle(cluster.image());
        cluster.loop.run();
        assertThat(settled).isCompletedExceptionally();
        assertThat(cluster.broker(VICTIM).directory("/data").failure()).isNull();
        heal(VICTIM);
    }

    @Test
    void aFullDirectoryAtTheStartDelaysOnlyItsOwnReplicas() {
        cluster.stop(VICTIM);
        cluster.broker(VICTIM).files.setFaults((operation, path) -> {
            if (operation == Operation.WRITE && path.startsWith(Path.of("/data"))) {
                throw new io.flotilla.log.fs.NoSpaceException("full", null);
            }
        });
        cluster.start(VICTIM);
        assertThat(cluster.replica(OTHER, VICTIM)).isNotNull();
        assertThat(cluster.replica(VICTIM)).isNull();
        heal(VICTIM);
        LogDirectory full = cluster.broker(VICTIM).directory("/data");
        cluster.await(() -> {
            try {
                full.upkeep(0);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
            return cluster.replica(VICTIM) != null;
        });
        assertThat(isForgetful(VICTIM)).isFalse();
        awaitTakenIn(VICTIM);
    }

    /** Nothing is gone with a disk that is added: what is not here was never here. */
    @Test
    void aReplicaThatWasNeverMadeVotesThoughADirectoryWasAddedSince() {
        cluster.stop(VICTIM);
        cluster.createTopic("late", 1);
        cluster.stop(3);
        cluster.broker(VICTIM).addDirectory("/data3");
        cluster.start(VICTIM);
        cluster.loop.advance(5_000);
        int leader = cluster.replica("late", 1).isLeading() ? 1 : VICTIM;
        assertThat(cluster.produce("late", leader, Batches.of("a")).error()).isEqualTo(ErrorCode.NONE);
    }

    /**
     * The broker has registered with the directory, so metadata does not know that anything is gone.
     *
     * @param isLost the log was gone from the directory before, and only the votes are there
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatIsInADirectoryThatFailsDuringTheStartIsNotMadeAnewAsIfItHadNeverBeen(boolean isLost) throws IOException {
        cluster.cutOff(3);
        produce("b");
        cluster.stop(VICTIM);
        cluster.stop(1);
        if (isLost) {
            SmallFiles.deleteDirectory(cluster.broker(VICTIM).files, Path.of("/data", TestCluster.TOPIC + "-0"));
        }
        failRegistration(VICTIM, "/data");
        cluster.start(VICTIM);
        cluster.reconnect(3);
        cluster.awaitElections();
        // Broker 3 lacks what the other two have acknowledged.
        assertThat(cluster.leader()).isNull();
        cluster.register(VICTIM);
        cluster.await(() -> cluster.replica(VICTIM) != null);
        assertThat(isForgetful(VICTIM)).isTrue();
        cluster.start(1);
        awaitTakenIn(VICTIM);
        heal(VICTIM);
    }

    @Test
    void aDirectoryThatReturnsRemembersNothingWhenOneFailsDuringTheStartThatMayKnowMore() {
        stopWithReplicaElsewhere();
        cluster.stop(1);
        cluster.stop(3);
        failRegistration(VICTIM, "/data2");
        cluster.start(VICTIM);
        cluster.register(VICTIM);
        cluster.await(() -> cluster.replica(VICTIM) != null);
        assertThat(path(cluster.replica(VICTIM))).isEqualTo("/data");
        assertThat(isForgetful(VICTIM)).isTrue();
        cluster.start(1);
        cluster.start(3);
        awaitTakenIn(VICTIM);
        heal(VICTIM);
    }

    @Test
    void aLogThatWasLostIsNotBegunElsewhereWhileMetadataCountsOnItsDirectory() throws IOException {
        cluster.cutOff(3);
        produce("b");
        cluster.stop(VICTIM);
        cluster.stop(1);
        SmallFiles.deleteDirectory(cluster.broker(VICTIM).files, Path.of("/data", TestCluster.TOPIC + "-0"));
        cluster.broker(VICTIM).files.setFaults((operation, path) -> {
            if (operation == Operation.SYNC && path.getParent().toString().endsWith("-create")) {
                throw new IOException("broken");
            }
        });
        cluster.start(VICTIM);
        heal(VICTIM);
        cluster.configureTopic(Map.of());
        cluster.reconnect(3);
        cluster.awaitElections();
        assertThat(cluster.leader()).isNull();
        cluster.register(VICTIM);
        cluster.start(1);
        awaitTakenIn(VICTIM);
    }
}

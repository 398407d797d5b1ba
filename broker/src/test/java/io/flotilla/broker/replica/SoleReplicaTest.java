package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.raft.quorum.Configuration;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A replica that is the only one of its partition, or was, loses something of what it had. */
class SoleReplicaTest {
    private static final Path DATA = Path.of("/data");
    private static final Path SEGMENT = DATA.resolve(TestCluster.TOPIC + "-0/00000000000000000000.log");

    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, Map.of());

    private final List<String> acknowledged = new ArrayList<>();

    /** A start would else write again from the redo journal what a test has damaged. */
    @BeforeEach
    void useNoRedoJournal() {
        for (int id = 1; id <= TestCluster.BROKERS; id++) {
            cluster.broker(id).directory("/data").setRedoBytes(0);
        }
    }

    private void reassign(Integer... brokers) {
        cluster.reassign(brokers);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.awaitLeader();
    }

    private void produce(String value) {
        long offset = cluster.produce(cluster.awaitLeader(), Batches.of(value)).baseOffset();
        acknowledged.add(offset + ":" + value);
    }

    /** Kills a broker, and flips a bit of what it wrote at a position. */
    private void killAndDamage(int broker, long position) throws IOException {
        cluster.kill(broker);
        cluster.broker(broker).files.flip(SEGMENT, position, 1);
    }

    private long written(int broker) throws IOException {
        return SmallFiles.read(cluster.broker(broker).files, SEGMENT).length;
    }

    @Test
    void whatCameAfterDamageIsNotGivenUpWhereNobodyElseHasIt() throws IOException {
        reassign(2);
        produce("a");
        long end = written(2);
        produce("b");
        produce("c");
        killAndDamage(2, end + 65);
        cluster.start(2);
        assertThat(cluster.replica(2)).isNull();
        assertThat(cluster.broker(2).replicas().damaged()).hasSize(1);

        cluster.stop(2);
        cluster.broker(2).files.flip(SEGMENT, end + 65, 1);
        cluster.start(2);
        cluster.awaitLeader();
        assertThat(cluster.records(2)).isEqualTo(acknowledged);
    }

    @Test
    void whoWasAloneOnceDoesNotLeadAloneWhenItsLogKnowsNobodyElse() throws IOException {
        reassign(1);
        produce("a");
        long end = written(1);
        produce("b");
        reassign(1, 2, 3);
        produce("c");
        cluster.kill(1);
        // With intact batches behind the corruption, the peers would repair it.
        for (long position = written(1) - 1; position >= end; position--) {
            cluster.broker(1).files.flip(SEGMENT, position, 1);
        }
        cluster.awaitLeaderOtherThan(1);
        produce("d");
        cluster.start(1);
        assertThat(cluster.replica(1).group().core().isForgetful()).isTrue();
        cluster.await(() -> !cluster.replica(1).group().core().isForgetful());
        produce("e");
        cluster.awaitEqualReplicas();
        assertThat(cluster.records(1)).isEqualTo(acknowledged);
    }

    /** It cannot tell what was agreed on after the others had a say for the last time. */
    @Test
    void whoIsAloneNowDoesNotLeadWhenItsLogStillKnowsOthers() throws IOException {
        produce("a");
        cluster.awaitEqualReplicas();
        long end = written(1);
        reassign(1);
        produce("b");
        cluster.kill(1);
        MemoryFileSystem files = cluster.broker(1).files;
        SmallFiles.write(files, SEGMENT, ByteBuffer.wrap(SmallFiles.read(files, SEGMENT), 0, (int) end));
        files.delete(DATA.resolve(HardStateJournal.FILE));
        cluster.start(1);
        assertThat(cluster.replica(1).group().core().isForgetful()).isTrue();
    }

    @Test
    void whoHasLostItsVotesAloneRemembersThoseItGivesAfterwards() throws IOException {
        reassign(1);
        produce("a");
        cluster.stop(1);
        cluster.broker(1).files.delete(DATA.resolve(HardStateJournal.FILE));
        cluster.start(1);
        produce("b");
        reassign(1, 2);
        produce("c");
        cluster.losePower();
        cluster.startAll();
        produce("d");
        assertThat(cluster.replica(cluster.awaitLeader())
                        .group()
                        .core()
                        .configuration()
                        .in(new TreeMap<>()))
                .isEqualTo(Configuration.of(1, 2));
        cluster.awaitLeader();
        assertThat(cluster.records(1)).isEqualTo(acknowledged);
    }
}

package io.flotilla.broker.api.data;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.request.TestClient;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.NoLeaks;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A partition with a replica on broker 1 in whose log bits flip while the broker is down. */
public abstract class DamageFixture {
    public static final Path DATA = Path.of("/data");
    public static final Path LOG = DATA.resolve(TestCluster.TOPIC + "-0");
    private static final Path SEGMENT = LOG.resolve("00000000000000000000.log");
    /** Into the records of a batch. */
    private static final int HEADER_BYTES = 65;

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    public final TestCluster cluster = new TestCluster();

    public final TestClient client = new TestClient(cluster);

    /** A start would else write again from the redo journal what a test has damaged. */
    @BeforeEach
    void useNoRedoJournal() {
        for (int id = 1; id <= TestCluster.BROKERS; id++) {
            cluster.broker(id).directory("/data").setRedoBytes(0);
        }
    }

    public final MemoryFileSystem disk() {
        return cluster.broker(1).files;
    }

    /** Makes this the only replica, and writes a record. */
    public final void produceAlone() {
        cluster.reassign(1);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.awaitLeader();
        cluster.produce(1, Batches.of("a"));
    }

    /** Where the next batch will be. */
    public final long end() throws IOException {
        return SmallFiles.read(disk(), SEGMENT).length;
    }

    /** Flips a bit in the records of the batch at a position. */
    public final void damage(long batch) throws IOException {
        disk().flip(SEGMENT, batch + HEADER_BYTES, 1);
    }
}

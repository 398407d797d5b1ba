package io.flotilla.broker.replica;

import io.flotilla.broker.objectstore.read.TestStore;
import io.flotilla.log.LogTiering;
import io.flotilla.log.PlannedUpload;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.format.PreparedObject;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Moves the records of a {@link TestCluster}'s partition to an object store, when the test says so. */
public final class TestTiering {
    private static final Origin ORIGIN = new Origin("cluster", TestCluster.topicId(TestCluster.TOPIC), 0);
    private static final int OBJECT_BYTES = 200;

    public final TestStore store;
    private final TestCluster cluster;

    /** Restarts the brokers with a store. */
    public TestTiering(TestCluster cluster) {
        this.cluster = cluster;
        this.store = new TestStore(cluster.loop);
        cluster.configureTopic(Map.of("segment.bytes", "16384"));
        cluster.stopAll();
        cluster.brokers.values().forEach(broker -> broker.objectStore = store);
        cluster.startAll();
    }

    /** Uploads all records in objects of three batches, appends one more record, and drops the others from every disk. */
    public void tier() throws IOException {
        long localStart = upload();
        commit(new ManifestChange.LocalStart(localStart));
        cluster.await(() -> cluster.brokersRunning(true).stream()
                .allMatch(broker -> cluster.replica(broker).log().localStartOffset() == localStart));
    }

    private long upload() throws IOException {
        int leader = cluster.awaitLeader();
        cluster.awaitEqualReplicas();
        Replica replica = cluster.replica(leader);
        LogTiering tiering = replica.log().tiering();
        while (tiering.canUpload()) {
            PlannedUpload upload = tiering.nextUpload(ORIGIN, replica.term(), 0, OBJECT_BYTES, 0);
            PreparedObject object = upload.prepare();
            store.put(object.object().key(), object);
            commit(new ManifestChange.Uploaded(object.object(), object.epochs(), replica.logStartOffset()));
        }
        // So large that it starts a segment.
        cluster.produce(leader, Batches.of("x".repeat(16_300)));
        return replica.log().manifest().endOffset();
    }

    private void commit(ManifestChange change) {
        CompletableFuture<Void> committed =
                cluster.replica(cluster.awaitLeader()).writes().changeManifest(change);
        cluster.await(committed::isDone);
        committed.join();
    }
}

package io.flotilla.sim;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.SupersededHistory;
import io.flotilla.check.Partition;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.ledger.Ledger;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Reads the ledger's records from the object store. */
@NullMarked
final class SavedRecords {
    private SavedRecords() {}

    /** Returns the keys that {@code topic restore} brings back: plainly, or with any time for {@code --superseded-at}. */
    static Set<String> keys(SimCluster cluster, MetadataImage image, boolean superseded) {
        Set<String> keys = new TreeSet<>();
        if (cluster.objectStore() == null) {
            return keys;
        }
        for (Partition partition : Ledger.PARTITIONS) {
            Origin origin =
                    new Origin(image.clusterId(), image.topic(partition.topic()).id(), partition.number());
            cluster.objectStore().inspect(store -> {
                RestorePoints points = new RestorePoints(store);
                List<Long> times = superseded ? SupersededHistory.times(store, origin) : List.of(Superseded.NONE);
                for (long timeMs : times) {
                    points.read(points.find(origin, timeMs), batch -> add(batch, keys));
                }
                return keys;
            });
        }
        return keys;
    }

    private static void add(RecordBatch batch, Set<String> keys) {
        if (!batch.isRaftEntry() && !batch.isControl()) {
            Records.list(batch, 1 << 20).forEach(record -> keys.add(record.keyText()));
        }
    }
}

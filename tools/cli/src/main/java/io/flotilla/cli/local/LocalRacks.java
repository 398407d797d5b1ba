package io.flotilla.cli.local;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Spreads a local cluster's brokers over three racks, so that a partition with three replicas has one in each. */
@NullMarked
public final class LocalRacks {
    public static final String PROPERTY = "broker.rack";

    public static final List<String> NAMES = List.of("rack-a", "rack-b", "rack-c");

    /** One element for each broker that has a rack. */
    private final List<String> taken = new ArrayList<>();

    LocalRacks(LocalCluster cluster) {
        cluster.brokers().forEach(broker -> broker.rack().ifPresent(taken::add));
    }

    /** Throws {@link LocalClusterException} if a broker runs without a rack. */
    public static void requireAssignable(LocalCluster cluster) {
        for (LocalBroker broker : cluster.brokers()) {
            if (broker.rack().isEmpty() && broker.process().isPresent()) {
                throw new LocalClusterException("broker " + broker.id()
                        + " runs without a rack; stop the cluster first: flotilla cluster stop");
            }
        }
    }

    /** Writes a rack into the file of each broker that has none, and returns the changed cluster. Those brokers must not run. */
    public static LocalCluster assign(LocalCluster cluster) throws IOException {
        LocalRacks racks = new LocalRacks(cluster);
        for (LocalBroker broker : cluster.brokers()) {
            if (broker.rack().isEmpty()) {
                broker.write(Map.of(PROPERTY, racks.next()));
            }
        }
        return LocalCluster.open(cluster.dir());
    }

    /** Returns the rack with the fewest brokers, and counts one more in it. */
    String next() {
        String rack = Collections.min(NAMES, Comparator.comparingInt(name -> Collections.frequency(taken, name)));
        taken.add(rack);
        return rack;
    }
}

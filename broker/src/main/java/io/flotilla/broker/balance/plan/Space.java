package io.flotilla.broker.balance.plan;

import io.flotilla.broker.balance.plan.Plan.Placement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The bytes in each log directory while a plan grows, and the rule that limits them: no move takes a directory past the ceiling.
 * Brokers and partitions are named by their positions in the {@link ClusterLoad}.
 */
@NullMarked
final class Space {
    /** Moves that only improve the balance stay this far below the ceiling, so that a little growth does not undo them. */
    private static final double MARGIN = 0.05;

    private final ClusterLoad cluster;
    private final double ceiling;
    private final boolean forecast;
    private final List<List<Directory>> directories = new ArrayList<>();

    /** Where the plan puts replicas. Each counts in its directory's {@code arriving}. */
    private final Map<Replica, Directory> placed = new LinkedHashMap<>();

    private record Replica(int partition, int broker) {}

    /** A log directory, with the moves in progress and those of the plan. */
    final class Directory {
        private final int broker;
        private final DirectoryLoad load;
        private long arriving;
        private long leaving;

        private Directory(int broker, DirectoryLoad load) {
            this.broker = broker;
            this.load = load;
            this.arriving = load.arrivingBytes();
            this.leaving = load.leavingBytes();
        }

        /** A replica that leaves keeps its space until its move ends, which may be after all arrivals. */
        private double peakShare(long moreBytes) {
            return finalShare(forecast ? moreBytes : moreBytes + leaving);
        }

        /** The share of the disk that is used once all moves have ended, with so many more bytes. */
        double finalShare(long moreBytes) {
            return ((double) load.usedBytes() + arriving - leaving + moreBytes) / load.totalBytes();
        }

        /** Whether more replicas must leave. Arrivals do not count, for a broker that still opens its logs seems to expect them all. */
        boolean isPastCeiling() {
            return load.usedBytes() - leaving > ceiling * load.totalBytes();
        }

        boolean fitsWithMargin(long bytes) {
            return load.takesReplicas() && peakShare(bytes) <= ceiling - MARGIN;
        }

        /** By how much it passes the ceiling once all moves have ended. */
        Shortfall.Gap gap() {
            long bytes = (long) Math.ceil((finalShare(0) - ceiling) * load.totalBytes());
            return new Shortfall.Gap(cluster.brokers().get(broker).id(), load.path(), bytes);
        }
    }

    /** @param forecast whether each move may count on the space that earlier ones free */
    Space(ClusterLoad cluster, boolean forecast) {
        this.cluster = cluster;
        this.ceiling = cluster.ceilingPercent() / 100.0;
        this.forecast = forecast;
        for (BrokerLoad broker : cluster.brokers()) {
            int position = directories.size();
            directories.add(broker.directories().stream()
                    .map(load -> new Directory(position, load))
                    .toList());
        }
    }

    List<Directory> directories(int broker) {
        return directories.get(broker);
    }

    /** Whether an available broker can take so many bytes and stay below the ceiling. */
    boolean fits(int broker, long bytes) {
        return takesReplicas(broker) && emptiest(broker, bytes).peakShare(bytes) <= ceiling;
    }

    /** Whether an available broker has a directory that moves may use, however full it is. */
    boolean takesReplicas(int broker) {
        return emptiest(broker, 0).load.takesReplicas();
    }

    boolean fitsWithMargin(int broker, long bytes) {
        return emptiest(broker, bytes).fitsWithMargin(bytes);
    }

    /** Whether a broker ends above its reserve, as far as is known. */
    boolean hasSpace(int broker) {
        return directories(broker).isEmpty() || emptiest(broker, 0).finalShare(0) <= 1;
    }

    /** The directory of an available broker that is least full with so many more bytes, among those that take replicas if any do. */
    Directory emptiest(int broker, long bytes) {
        List<Directory> all = directories(broker);
        Directory best = all.get(0);
        for (int i = 1; i < all.size(); i++) {
            Directory next = all.get(i);
            int order = Boolean.compare(best.load.takesReplicas(), next.load.takesReplicas());
            best = order < 0 || (order == 0 && next.peakShare(bytes) < best.peakShare(bytes)) ? next : best;
        }
        return best;
    }

    /** The directory of a replica that the plan has not touched; null if it has, or if the directory is unknown. */
    @Nullable
    Directory home(int partition, int broker) {
        return placed.containsKey(new Replica(partition, broker)) ? null : origin(partition, broker);
    }

    /** The directory that the plan has chosen for a replica. */
    Directory destination(int partition, int broker) {
        Directory chosen = placed.get(new Replica(partition, broker));
        return chosen != null ? chosen : emptiest(broker, 0);
    }

    /** Moves a replica to the emptiest directory of {@code to}, which may be its own broker. One that returns gets its old place. */
    void move(int partition, int from, int to) {
        PartitionLoad load = cluster.partitions().get(partition);
        boolean returns =
                from != to && load.replicas().contains(cluster.brokers().get(to).id());
        Directory target = returns ? origin(partition, to) : emptiest(to, load.bytes());
        Directory planned = placed.remove(new Replica(partition, from));
        Directory source = origin(partition, from);
        if (planned != null) {
            planned.arriving -= load.bytes();
        } else if (source != null) {
            source.leaving += load.bytes();
        }
        if (!returns) {
            Objects.requireNonNull(target).arriving += load.bytes();
            placed.put(new Replica(partition, to), target);
        } else if (target != null) {
            target.leaving -= load.bytes();
        }
    }

    private @Nullable Directory origin(int partition, int broker) {
        List<Directory> all = directories(broker);
        for (Directory directory : all) {
            if (all.size() == 1
                    || directory
                            .load
                            .replicas()
                            .contains(cluster.partitions().get(partition).id())) {
                return directory;
            }
        }
        return null;
    }

    /** The plan's choices on the brokers that have several directories. */
    List<Placement> placements() {
        List<Placement> placements = new ArrayList<>();
        placed.forEach((replica, directory) -> {
            if (directories(replica.broker()).size() > 1) {
                placements.add(new Placement(
                        cluster.partitions().get(replica.partition()),
                        cluster.brokers().get(replica.broker()).id(),
                        directory.load.path()));
            }
        });
        return placements;
    }
}

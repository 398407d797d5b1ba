package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.world.Excuse;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a group with {@code auto.offset.reset=latest} gets each record that it should. Each offset of its partitions is a record.
 *
 * <p>A group must start at the first record of a partition that had none when the group began to read the topic. From then on it may skip
 * only what the policy asks for: where retention has passed it, or where it returns to a partition with history before its first commit.
 * A consumer that never commits returns to the end of any partition, and gets no record twice. A pause makes nobody skip.
 */
final class GroupAudit {
    /** How the operator pauses the group. */
    enum Pause {
        /** The command, which first commits the start of each partition without an offset. */
        COMMAND,
        ADMIN_API
    }

    private static final class Track {
        final PartitionKind kind;
        final BitSet read = new BitSet();

        /** The group has read the records below this offset, or need not. It is -1 before the first start. */
        long next = -1;

        /** The consumer's position, or -1 while it does not read the partition. */
        long position = -1;

        long trimmedBelow;
        boolean owedFromStart;
        boolean committed;

        /** Whether the consumer has been a member since its last start here, or else since the partition's creation. */
        boolean sameMember = true;

        /** The pause during which the consumer gave the partition up. */
        @Nullable
        Pause releasedIn;

        /** Whether a pause has ever committed the partition's start. */
        boolean pinned;

        /** The command warns that the group gets older records, so the next start at the pause's offset may repeat them. */
        boolean mayRewind;

        boolean rewound;

        Track(PartitionKind kind) {
            this.kind = kind;
        }
    }

    private final String group;
    private final Commits commits;
    private final BooleanSupplier lateCoordinator;
    private final Findings findings;
    private final Map<Partition, Track> tracks = new TreeMap<>();
    private @Nullable Pause pause;

    /** @param lateCoordinator whether the simulation has kept the coordinator from following the growth at once */
    GroupAudit(String group, Commits commits, BooleanSupplier lateCoordinator, Findings findings) {
        this.group = group;
        this.commits = commits;
        this.lateCoordinator = lateCoordinator;
        this.findings = findings;
    }

    /** The operator asks for a partition. */
    void creating(Partition partition, PartitionKind kind) {
        tracks.put(partition, new Track(kind));
    }

    /** The operator asks for a trim. */
    void trimming(Partition partition, long below) {
        track(partition).trimmedBelow = Math.max(track(partition).trimmedBelow, below);
    }

    /** The pause command commits a partition's start, unless the group has an offset there. */
    void pinning(Partition partition) {
        track(partition).pinned = true;
        track(partition).mayRewind = true;
    }

    /** The operator asks for a pause, or has ended it if that is null. */
    void pausing(@Nullable Pause kind) {
        pause = kind;
    }

    /** The consumer has joined as a new member, after a restart or the end of its session. */
    void joined() {
        for (Track track : tracks.values()) {
            track.sameMember = false;
            track.position = -1;
        }
    }

    void released(Partition partition) {
        Track track = track(partition);
        if (track.position >= 0) {
            track.position = -1;
            // The command knows nothing of a partition that appears after its commit.
            track.releasedIn = pause == Pause.COMMAND && !track.pinned ? null : pause;
        }
    }

    void committed(Partition partition) {
        track(partition).committed = true;
    }

    /**
     * The consumer has taken a partition.
     *
     * @param stored whether the coordinator gave it the offset; if not, that is the partition's end
     * @param logStart the first offset that no trim or retention has deleted
     */
    void started(Partition partition, long offset, boolean stored, long logStart) {
        Track track = track(partition);
        boolean first = track.next < 0;
        if (first) {
            track.owedFromStart = isOwedFromStart(track);
            track.next = track.owedFromStart ? 0 : offset;
        }
        Pause resumed = track.sameMember ? track.releasedIn : null;
        if (resumed != null) {
            findings.reach(resumed == Pause.COMMAND ? Reached.RESUMED_AFTER_PAUSE : Reached.RESUMED_AFTER_ADMIN_PAUSE);
        }
        if (offset > Math.max(track.next, logStart)) {
            String skip = skip(partition, Math.max(track.next, logStart), offset);
            if (stored || track.committed) {
                findings.object(skip);
            } else if (resumed != null) {
                findings.objectUnless(resumed == Pause.ADMIN_API, Excuse.ADMIN_PAUSE, skip + " after a pause");
            } else if (track.owedFromStart && (first || commits != Commits.NEVER)) {
                skippedFirstRecords(track.kind, skip);
            }
        }
        track.rewound = stored && track.mayRewind;
        track.mayRewind &= !stored;
        track.sameMember = true;
        track.releasedIn = null;
        moveTo(track, offset);
    }

    /** A stopped group has no subscription, so only its offsets can tie it to a partition. */
    private boolean isOwedFromStart(Track track) {
        return switch (track.kind) {
            case WITH_HISTORY -> false;
            case EMPTY -> true;
            case ADDED -> track.sameMember || commits != Commits.NEVER;
            case NEW_TOPIC -> track.sameMember;
        };
    }

    private void skippedFirstRecords(PartitionKind kind, String skip) {
        switch (kind) {
            case NEW_TOPIC -> findings.excuse(Excuse.NEW_TOPIC);
            case EMPTY -> findings.objectUnless(commits != Commits.NEVER, Excuse.QUIET_PARTITION, skip);
            case ADDED ->
                findings.objectUnless(
                        commits == Commits.NEVER && lateCoordinator.getAsBoolean(), Excuse.LATE_START, skip);
            case WITH_HISTORY -> findings.object(skip);
        }
    }

    /** A broker has called the consumer's position out of range, so it continues at the partition's end. */
    void reset(Partition partition, long start, long end) {
        Track track = track(partition);
        long from = Math.max(track.next, start);
        if (track.position >= start) {
            findings.object(group + " is told that " + partition + " lacks offset " + track.position);
        } else if (end > from && start <= track.trimmedBelow && commits != Commits.NEVER) {
            findings.excuse(Excuse.TRIMMED_POSITION);
        }
        moveTo(track, end);
    }

    void read(Partition partition, long offset) {
        Track track = track(partition);
        if (offset > track.position) {
            findings.object(skip(partition, track.position, offset));
        }
        if (commits == Commits.NEVER && track.read.get(Math.toIntExact(offset)) && !track.rewound) {
            boolean added = track.kind == PartitionKind.ADDED;
            findings.objectUnless(
                    added || track.pinned,
                    added ? Excuse.REREAD_ADDED : Excuse.REREAD_AFTER_PAUSE,
                    group + " rereads offset " + offset + " of " + partition);
        }
        if (track.kind == PartitionKind.ADDED || track.kind == PartitionKind.NEW_TOPIC) {
            findings.reach(track.kind == PartitionKind.ADDED ? Reached.READ_ADDED_PARTITION : Reached.READ_NEW_TOPIC);
        }
        track.read.set(Math.toIntExact(offset));
        moveTo(track, offset + 1);
    }

    /** Whether the consumer reads all partitions, and has committed in each one with history if it ever commits. */
    boolean hasBegun() {
        return tracks.values().stream()
                .allMatch(track -> track.position >= 0
                        && (track.committed || commits == Commits.NEVER || track.kind != PartitionKind.WITH_HISTORY));
    }

    /** Describes the partitions in which the group has yet to reach the end. */
    List<String> unread(ToLongFunction<Partition> ends) {
        return tracks.entrySet().stream()
                .filter(each -> each.getValue().next < ends.applyAsLong(each.getKey()))
                .map(each -> group + " has read " + each.getKey() + " only up to " + each.getValue().next)
                .toList();
    }

    private static void moveTo(Track track, long offset) {
        track.position = offset;
        track.next = Math.max(track.next, offset);
    }

    private String skip(Partition partition, long from, long to) {
        return "%s skips offsets %d to %d of %s".formatted(group, from, to - 1, partition);
    }

    private Track track(Partition partition) {
        return Objects.requireNonNull(tracks.get(partition), partition::toString);
    }
}

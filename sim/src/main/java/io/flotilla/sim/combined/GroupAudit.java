package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a group with {@code auto.offset.reset=latest} gets each record that the manual promises. Each offset of its partitions is a
 * record.
 *
 * <ul>
 *   <li>A group starts at the first record of a partition that had none when the group began to read the topic, also if it was stopped.
 *   <li>A pattern covers a new topic only while the group runs.
 *   <li>A group without any commit gets each start once. When it takes the partition again it may skip, but it gets no record twice.
 *   <li>No consumer skips a record because of a pause. The command may repeat older records once, and brokers refuse no pause of a group that has committed.
 *   <li>If a deletion passes a group, it may skip the kept records too, unless it has committed and the deletion is the trim command's.
 * </ul>
 */
final class GroupAudit {
    /** How the operator pauses the group. */
    enum Pause {
        /** The command, which first sets a start in each partition without an offset. */
        COMMAND,
        ADMIN_API
    }

    /** What the consumer does with a partition. */
    private enum Hold {
        NONE,
        FINDING_START,
        READING
    }

    private static final class Track {
        final PartitionKind kind;
        final BitSet read = new BitSet();
        Hold hold = Hold.NONE;

        /** The group has read the records below this offset, or need not. */
        long next;

        /** The consumer's position while it reads. */
        long position;

        /** The trim command is about to delete the records below this offset, so it may move the group there. */
        long doomedBelow;

        /** The trim command has moved the group to this offset, or found it further on. */
        long movedTo;

        /** Whether the group has a start for which no member has asked. */
        boolean hasStart;

        /** The same, when the consumer last took the partition. */
        boolean hadStart;

        /** Whether the requested pause has to preserve the position. One that the consumer gets meanwhile is unknown to it. */
        boolean guarded;

        /** The pause for which the consumer gave the partition up. */
        @Nullable
        Pause releasedIn;

        /** The command warns that the group gets older records, so the next start that the coordinator gives may repeat them. */
        boolean mayRewind;

        /** Whether the consumer took its position from the coordinator, which repeats one start after a crash. */
        boolean given;

        boolean repeated;
        boolean rewound;
        boolean committed;

        /** Whether the group began to read before the partition had a record. */
        boolean wasEmpty;

        /** Whether only the running member's pattern ties the group to the partition. */
        boolean needsMember;

        Track(PartitionKind kind) {
            this.kind = kind;
            this.wasEmpty = kind != PartitionKind.WITH_HISTORY;
            this.hasStart = wasEmpty;
        }
    }

    private final String group;
    private final Commits commits;
    private final Findings findings;
    private final Map<Partition, Track> tracks = new TreeMap<>();
    private boolean hasCommitted;
    private boolean hasNamedTopics;
    private @Nullable Pause pause;

    GroupAudit(String group, Commits commits, Findings findings) {
        this.group = group;
        this.commits = commits;
        this.findings = findings;
    }

    /** The operator asks for a partition. */
    void creating(Partition partition, PartitionKind kind) {
        Track track = new Track(kind);
        track.needsMember = kind == PartitionKind.NEW_TOPIC && !hasNamedTopics;
        tracks.put(partition, track);
    }

    /** The coordinator has accepted a member that names the topics. */
    void subscribedByName() {
        hasNamedTopics = true;
    }

    /** The trim command begins to move the groups to an offset. */
    void moving(Partition partition, long offset) {
        track(partition).doomedBelow = Math.max(track(partition).doomedBelow, offset);
    }

    /** The trim command has moved the groups, and deletes the records below an offset. */
    void trimming(Partition partition, long below) {
        if (hasCommitted) {
            track(partition).movedTo = Math.max(track(partition).movedTo, below);
        }
    }

    /** The operator begins to pause the group, which reads these partitions. */
    void pausing(Collection<Partition> partitions) {
        tracks.forEach((partition, track) ->
                track.guarded = partitions.contains(partition) && track.hold != Hold.FINDING_START);
    }

    /** The pause command may set the group's starts in these partitions now. */
    void pinning(Collection<Partition> partitions) {
        partitions.forEach(partition -> track(partition).mayRewind = true);
    }

    /** A broker has accepted the pause. */
    void paused(Pause kind) {
        pause = kind;
        for (Track track : tracks.values()) {
            // Brokers check only the partitions that a member holds.
            track.guarded &= kind == Pause.COMMAND || track.hold == Hold.READING;
            if (track.hold == Hold.NONE) {
                keepForPause(track);
            }
        }
    }

    /** A broker has refused the pause. */
    void refused() {
        if (hasCommitted && tracks.values().stream().allMatch(track -> track.wasEmpty || track.committed)) {
            findings.object(group + " cannot be paused, although it has a position in each partition");
        } else {
            findings.reach(Reached.REFUSED_PAUSE);
        }
    }

    void resumed() {
        pause = null;
    }

    /** The consumer has joined as a new member, after a restart or the end of its session. */
    void joined() {
        for (Track track : tracks.values()) {
            track.hold = Hold.NONE;
            if (track.needsMember) {
                track.needsMember = false;
                track.wasEmpty = false;
                track.hasStart = false;
            }
        }
    }

    /** The consumer has taken a partition, and asks for its offset. */
    void taken(Partition partition) {
        Track track = track(partition);
        track.hold = Hold.FINDING_START;
        track.hadStart = track.hasStart;
        track.hasStart = false;
        track.guarded = false;
        track.needsMember = false;
    }

    void released(Partition partition) {
        track(partition).hold = Hold.NONE;
        keepForPause(track(partition));
    }

    private void keepForPause(Track track) {
        if (pause != null && track.guarded) {
            track.hasStart = true;
            track.releasedIn = pause;
        }
    }

    void committed(Partition partition) {
        hasCommitted = true;
        track(partition).committed = true;
    }

    /**
     * The consumer has found where it starts in a partition.
     *
     * @param given whether the coordinator gave it the offset; if not, that is the partition's end
     * @param logStart the first offset that no trim or retention has deleted
     */
    void started(Partition partition, long offset, boolean given, long logStart) {
        Track track = track(partition);
        long owed = Math.max(track.next, Math.max(logStart, track.doomedBelow));
        if (track.releasedIn != null) {
            findings.reach(
                    track.releasedIn == Pause.COMMAND
                            ? Reached.RESUMED_AFTER_PAUSE
                            : Reached.RESUMED_AFTER_ADMIN_PAUSE);
        }
        if (offset > owed && (given || hasPosition(track))) {
            findings.object(skip(partition, owed, offset) + (track.releasedIn == null ? "" : " after a pause"));
        } else if (offset > owed && !given && track.kind != PartitionKind.WITH_HISTORY) {
            findings.reach(track.wasEmpty ? Reached.RESET_WITHOUT_COMMIT : Reached.MISSED_BY_PATTERN);
        }
        track.given = given;
        track.rewound = given && track.mayRewind;
        track.mayRewind &= !given;
        track.releasedIn = null;
        track.hold = Hold.READING;
        track.position = offset;
        track.next = Math.max(track.next, offset);
    }

    private boolean hasPosition(Track track) {
        return track.committed || track.hadStart || (hasCommitted && track.wasEmpty);
    }

    /** A broker has called the consumer's position out of range, so it continues at the partition's end. */
    void reset(Partition partition, long start, long end) {
        Track track = track(partition);
        if (track.position >= start) {
            findings.object(group + " is told that " + partition + " lacks offset " + track.position);
        }
        track.position = end;
        // A member whose session has ended misses the trim's move. It must come back for the kept records.
        track.next = Math.max(track.next, start <= track.movedTo ? start : end);
    }

    void read(Partition partition, long offset) {
        Track track = track(partition);
        if (offset > track.position) {
            findings.object(skip(partition, track.position, offset));
        }
        if (commits == Commits.NEVER && track.read.get(Math.toIntExact(offset)) && !track.rewound) {
            if (track.given && !track.repeated) {
                track.repeated = true;
                track.rewound = true;
            } else {
                findings.object(group + " rereads offset " + offset + " of " + partition);
            }
        }
        if (track.kind == PartitionKind.ADDED || track.kind == PartitionKind.NEW_TOPIC) {
            findings.reach(track.kind == PartitionKind.ADDED ? Reached.READ_ADDED_PARTITION : Reached.READ_NEW_TOPIC);
        }
        track.read.set(Math.toIntExact(offset));
        track.position = offset + 1;
        if (offset == track.next) {
            track.next++;
        }
    }

    /** Whether the consumer reads all partitions, and has committed in each one with history if it ever commits. */
    boolean hasBegun() {
        return tracks.values().stream()
                .allMatch(track -> track.hold == Hold.READING
                        && (track.committed || commits == Commits.NEVER || track.kind != PartitionKind.WITH_HISTORY));
    }

    /** Describes the partitions in which the group has yet to reach the end. */
    List<String> unread(ToLongFunction<Partition> ends) {
        return tracks.entrySet().stream()
                .filter(each -> each.getValue().next < ends.applyAsLong(each.getKey()))
                .map(each -> group + " has read " + each.getKey() + " only up to " + each.getValue().next)
                .toList();
    }

    private String skip(Partition partition, long from, long to) {
        return "%s skips offsets %d to %d of %s".formatted(group, from, to - 1, partition);
    }

    private Track track(Partition partition) {
        return Objects.requireNonNull(tracks.get(partition), partition::toString);
    }
}

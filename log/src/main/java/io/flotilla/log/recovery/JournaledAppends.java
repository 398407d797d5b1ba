package io.flotilla.log.recovery;

import io.flotilla.log.model.GroupId;
import io.flotilla.log.redo.RedoLap;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Which appends of one lap count, and where they belong. It keeps a few numbers per segment, and no data. Several threads may read
 * it once nothing changes it.
 */
@NullMarked
final class JournaledAppends implements RedoLap.Visitor {
    /**
     * The appends to one segment.
     *
     * @param start the position of the first in the segment
     * @param end the position after the last
     * @param bytes their sum, which is less than the span if the log also synced appends itself
     */
    record Range(long baseOffset, long start, long end, long bytes) {
        Range plus(Range other) {
            return new Range(baseOffset, Math.min(start, other.start), Math.max(end, other.end), bytes + other.bytes);
        }
    }

    private final Set<GroupId> present;

    /** Per group and base offset, the appends after the group's last barrier. */
    private final Map<GroupId, Map<Long, Range>> ranges = new LinkedHashMap<>();

    /** Per group, the {@link RedoLap.Entry#from} of its last barrier. */
    private final Map<GroupId, Integer> barriers = new HashMap<>();

    /** @param present the groups with a log here. Any other log was removed or has moved, and its segments were synced before. */
    JournaledAppends(Set<GroupId> present) {
        this.present = present;
    }

    @Override
    public void entry(RedoLap.Entry entry, ByteBuffer bytes) {
        if (!present.contains(entry.group())) {
            return;
        }
        if (entry.length() == 0) {
            ranges.remove(entry.group());
            barriers.put(entry.group(), entry.from());
        } else {
            long end = entry.position() + entry.length();
            Range range = new Range(entry.baseOffset(), entry.position(), end, entry.length());
            ranges.computeIfAbsent(entry.group(), group -> new HashMap<>())
                    .merge(entry.baseOffset(), range, Range::plus);
        }
    }

    @Override
    public void corruption() {
        ranges.clear();
        barriers.clear();
    }

    /** Drops the appends that a barrier of the next lap voids. */
    void voidBy(JournaledAppends next) {
        ranges.keySet().removeAll(next.barriers.keySet());
    }

    /** The groups with appends that count. */
    Set<GroupId> groups() {
        return ranges.keySet();
    }

    Stream<Range> rangesOf(GroupId group) {
        return ranges.getOrDefault(group, Map.of()).values().stream();
    }

    /** Whether an entry after the lap's last corruption is an append that no barrier voids. */
    boolean counts(RedoLap.Entry entry) {
        return entry.length() > 0
                && ranges.containsKey(entry.group())
                && entry.from() >= barriers.getOrDefault(entry.group(), 0);
    }
}

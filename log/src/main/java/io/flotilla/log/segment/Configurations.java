package io.flotilla.log.segment;

import io.flotilla.log.model.Configuration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The group configurations of a log that can still matter, by index. The first is in force before the log's first entry. Not
 * thread-safe.
 */
@NullMarked
public final class Configurations extends AbstractList<Configuration> {
    /** Never empty. */
    private final ArrayList<Configuration> list;

    Configurations(List<Configuration> found) {
        list = new ArrayList<>(found);
    }

    @Override
    public Configuration get(int number) {
        return list.get(number);
    }

    @Override
    public int size() {
        return list.size();
    }

    void append(Configuration configuration) {
        list.add(configuration);
    }

    void truncateFrom(long index) {
        list.removeIf(configuration -> configuration.index() >= index);
    }

    /** Forgets those that were no longer in force just before the log's new first index. */
    void dropBefore(long firstIndex) {
        while (list.size() > 1 && list.get(1).index() < firstIndex) {
            list.remove(0);
        }
    }

    /**
     * Forgets each configuration that a later one in the same segment has replaced for good. The last of each segment stays, because
     * retention or a forced recovery can make the log begin or end there. Compaction merges segments, so it drops those too.
     *
     * @param commitMark the log is committed and synced up to this index
     */
    public void dropSuperseded(long commitMark, Segments segments) {
        int before = list.size();
        for (int i = before - 2; i > 0; i--) {
            long next = list.get(i + 1).index();
            if (next <= commitMark
                    && segments.get(segments.holding(next)).baseIndex()
                            <= list.get(i).index()) {
                list.remove(i);
            }
        }
        if (list.size() < before) {
            list.trimToSize();
        }
    }
}

package io.flotilla.client.explain.group;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The last descriptions of one group, oldest first. Immutable. Only {@link #NONE} is empty. */
public record Samples(List<Sample> all) {
    public static final Samples NONE = new Samples(List.of());

    /** Covers two commits at the clients' default interval of 5 s. */
    static final long WINDOW_MS = 11_000;

    private static final long MAX_AGE_MS = 60_000;
    private static final long MIN_GAP_MS = 900;

    /**
     * A group at one moment.
     *
     * @param atMs on a monotonic clock
     * @param history null if the coordinator runs an older release
     */
    public record Sample(long atMs, Group group, @Nullable GroupHistory history) {}

    /** Returns these samples with a newer one, and without those that the window no longer needs. */
    public Samples plus(Sample next) {
        List<Sample> kept = new ArrayList<>(all);
        kept.removeIf(old -> next.atMs() - old.atMs() > MAX_AGE_MS || old.atMs() > next.atMs());
        if (kept.size() > 1 && next.atMs() - kept.get(kept.size() - 2).atMs() < MIN_GAP_MS) {
            kept.removeLast();
        }
        kept.add(next);
        while (kept.size() > 1 && next.atMs() - kept.get(1).atMs() >= WINDOW_MS) {
            kept.remove(0);
        }
        return new Samples(List.copyOf(kept));
    }

    public Sample last() {
        return all.getLast();
    }

    public long spanMs() {
        return last().atMs() - all.get(0).atMs();
    }

    /** Whether they span enough time to tell a group that stands still from one that works. */
    boolean isComplete() {
        return spanMs() >= WINDOW_MS;
    }

    /** Returns the partitions whose lag the last sample knows, in order. */
    List<Track> tracks() {
        Map<TopicPartition, List<Track.Point>> points = new TreeMap<>();
        for (Sample sample : all) {
            for (Group.Progress progress : sample.group().partitions()) {
                Track.Point.of(sample, progress)
                        .ifPresent(point -> points.computeIfAbsent(progress.partition(), first -> new ArrayList<>())
                                .add(point));
            }
        }
        return points.values().stream()
                .map(Track::new)
                .filter(track -> track.last().atMs() == last().atMs())
                .toList();
    }
}

package io.flotilla.console.partition;

import io.flotilla.client.explain.Explanation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The geometry of a Raft group: its replicas on a ring, and their logs as bars. A bar's distance from the right edge is the logarithm
 * of the entries that it lacks, so that both three entries and three million show.
 *
 * @param head the last index of the longest log
 */
public record RaftPicture(List<Node> nodes, long head) {
    /** The ring's radius, in a picture from -100 to 100. */
    private static final double RADIUS = 68;

    private static final int MAX_TICKS = 5;

    /** A replica at its place on the ring. */
    public record Node(Explanation.Row row, boolean leads, long x, long y) {
        public boolean answers() {
            return row.lastIndex() >= 0;
        }

        /** Returns its CSS class. */
        public String look() {
            if (!answers()) {
                return "absent";
            }
            return leads ? "leader" : row.role().equals("follower") ? "follower" : "other";
        }
    }

    static RaftPicture of(Explanation explanation) {
        List<Explanation.Row> rows = explanation.replicas();
        List<Node> nodes = new ArrayList<>();
        for (Explanation.Row row : rows) {
            double angle = 2 * Math.PI * nodes.size() / rows.size();
            double radius = rows.size() == 1 ? 0 : RADIUS;
            nodes.add(new Node(
                    row,
                    row.broker() == explanation.leader(),
                    Math.round(radius * Math.sin(angle)),
                    Math.round(-radius * Math.cos(angle))));
        }
        return new RaftPicture(
                nodes, rows.stream().mapToLong(Explanation.Row::lastIndex).max().orElse(0));
    }

    public Optional<Node> leader() {
        return nodes.stream().filter(Node::leads).findFirst();
    }

    /** Returns how far a log up to this index reaches, as a percentage for SVG. */
    public String reach(long index) {
        double share = index <= 0 ? 0 : 1 - Math.log1p((double) Math.max(0, head - index)) / Math.log1p(span());
        return String.format(Locale.ROOT, "%.2f%%", 100 * share);
    }

    /** Leaves a stub for a log that has barely begun. */
    private double span() {
        return 1.5 * Math.max(head, 10);
    }

    /** Returns the distances from the head, in entries, that the axis labels. */
    public List<Long> ticks() {
        long step = Math.log10((double) head) > MAX_TICKS ? 100 : 10;
        return LongStream.iterate(10, behind -> behind < head / 2, behind -> behind * step)
                .boxed()
                .toList();
    }

    /** Returns a power of ten as {@code 100}, {@code 10k} or {@code 1M}. */
    public static String label(long tick) {
        int thousands = Math.min(3, (int) Math.log10((double) tick) / 3);
        return Math.round(tick / Math.pow(1000, thousands))
                + List.of("", "k", "M", "G").get(thousands);
    }
}

package io.flotilla.console.schemas;

import java.util.ArrayList;
import java.util.List;

/** The lines of two texts, merged in order. */
public record Diff(List<Line> lines) {
    /** Beyond so many pairs of lines, the part that differs shows as replaced. */
    private static final int MAX_PAIRS = 1 << 20;

    public enum Change {
        SAME,
        REMOVED,
        ADDED
    }

    public record Line(Change change, String text) {}

    static Diff of(List<String> older, List<String> newer) {
        int shorter = Math.min(older.size(), newer.size());
        int head = 0;
        while (head < shorter && older.get(head).equals(newer.get(head))) {
            head++;
        }
        int tail = 0;
        while (head + tail < shorter && older.get(older.size() - 1 - tail).equals(newer.get(newer.size() - 1 - tail))) {
            tail++;
        }
        List<Line> lines = new ArrayList<>();
        add(lines, Change.SAME, older.subList(0, head));
        merge(older.subList(head, older.size() - tail), newer.subList(head, newer.size() - tail), lines);
        add(lines, Change.SAME, older.subList(older.size() - tail, older.size()));
        return new Diff(lines);
    }

    public boolean isEmpty() {
        return lines.stream().allMatch(line -> line.change() == Change.SAME);
    }

    private static void merge(List<String> older, List<String> newer, List<Line> lines) {
        int i = 0;
        int j = 0;
        if ((long) older.size() * newer.size() <= MAX_PAIRS) {
            int[][] common = commonLengths(older, newer);
            while (i < older.size() && j < newer.size()) {
                if (older.get(i).equals(newer.get(j))) {
                    lines.add(new Line(Change.SAME, older.get(i++)));
                    j++;
                } else if (common[i + 1][j] >= common[i][j + 1]) {
                    lines.add(new Line(Change.REMOVED, older.get(i++)));
                } else {
                    lines.add(new Line(Change.ADDED, newer.get(j++)));
                }
            }
        }
        add(lines, Change.REMOVED, older.subList(i, older.size()));
        add(lines, Change.ADDED, newer.subList(j, newer.size()));
    }

    /** For each pair of starts, the length of the longest common subsequence from there. */
    private static int[][] commonLengths(List<String> older, List<String> newer) {
        int[][] common = new int[older.size() + 1][newer.size() + 1];
        for (int i = older.size() - 1; i >= 0; i--) {
            for (int j = newer.size() - 1; j >= 0; j--) {
                common[i][j] = older.get(i).equals(newer.get(j))
                        ? common[i + 1][j + 1] + 1
                        : Math.max(common[i + 1][j], common[i][j + 1]);
            }
        }
        return common;
    }

    private static void add(List<Line> lines, Change change, List<String> texts) {
        texts.forEach(text -> lines.add(new Line(change, text)));
    }
}

package io.flotilla.console.groups;

import io.flotilla.client.groups.ProcessorGraph.Node;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The drawing of one subtopology, in pixels. Records flow downward, and an edge that skips a row passes between its boxes.
 *
 * @param edges the data of one SVG path for each edge
 */
public record TopologyPicture(int width, int height, List<Box> boxes, List<String> edges) {
    public static final int MAX_NODES = 150;
    public static final int BOX_WIDTH = 220;
    public static final int LINE_HEIGHT = 16;

    /** Limits the edges, counted once for each row that they enter. */
    private static final int MAX_SEGMENTS = 1_000;

    private static final int MAX_CHARACTERS = 29;
    private static final int MAX_DETAILS = 3;
    private static final int PADDING = 14;
    private static final int COLUMN_GAP = 14;
    private static final int ROW_GAP = 30;
    private static final int MARGIN = 2;

    /**
     * A node, from its top left corner.
     *
     * @param lines its name and what it uses, shortened to fit
     */
    public record Box(Node node, int x, int y, int height, List<String> lines) {}

    /** A box, or the place where an edge crosses a row. */
    private static final class Cell {
        /** Empty in a crossing. */
        final List<String> lines;

        final List<Cell> above = new ArrayList<>();
        final List<Cell> successors = new ArrayList<>();
        int unplacedPredecessors;
        int row;
        int center;
        int top;
        int bottom;

        Cell(List<String> lines) {
            this.lines = lines;
        }

        boolean isBox() {
            return !lines.isEmpty();
        }

        int width() {
            return isBox() ? BOX_WIDTH : 0;
        }

        int height() {
            return PADDING + LINE_HEIGHT * lines.size();
        }
    }

    /** Returns nothing for a graph that is empty, too large or cyclic. */
    public static Optional<TopologyPicture> of(List<Node> nodes) {
        if (nodes.isEmpty() || nodes.size() > MAX_NODES) {
            return Optional.empty();
        }
        List<Cell> cells = connect(nodes);
        if (!assignRows(cells) || segments(cells) > MAX_SEGMENTS) {
            return Optional.empty();
        }
        List<List<Cell>> rows = rows(cells);
        int width = rows.stream().mapToInt(TopologyPicture::width).max().orElseThrow() + 2 * MARGIN;
        int top = MARGIN;
        List<String> edges = new ArrayList<>();
        for (List<Cell> row : rows) {
            top = place(row, width, top) + ROW_GAP;
            row.stream().filter(Cell::isBox).forEach(cell -> cell.above.forEach(from -> edges.add(path(from, cell))));
        }
        List<Box> boxes = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            Cell cell = cells.get(i);
            boxes.add(new Box(nodes.get(i), cell.center - BOX_WIDTH / 2, cell.top, cell.height(), cell.lines));
        }
        return Optional.of(new TopologyPicture(width, top - ROW_GAP + MARGIN, boxes, edges));
    }

    /** Whether it stays readable when scaled to a phone's width. Wider ones scroll. */
    public boolean shrinks() {
        return width < 2.2 * BOX_WIDTH;
    }

    private static List<Cell> connect(List<Node> nodes) {
        List<Cell> cells = nodes.stream().map(node -> new Cell(lines(node))).toList();
        Map<String, Cell> byName = new HashMap<>();
        for (int i = 0; i < nodes.size(); i++) {
            byName.putIfAbsent(nodes.get(i).name(), cells.get(i));
        }
        for (int i = 0; i < nodes.size(); i++) {
            for (String name : nodes.get(i).successors().stream().distinct().toList()) {
                Cell successor = byName.get(name);
                if (successor != null) {
                    cells.get(i).successors.add(successor);
                    successor.unplacedPredecessors++;
                }
            }
        }
        return cells;
    }

    /** Puts each node below all its predecessors. Returns false if there is a cycle. */
    private static boolean assignRows(List<Cell> cells) {
        Deque<Cell> ready = new ArrayDeque<>();
        cells.stream().filter(cell -> cell.unplacedPredecessors == 0).forEach(ready::add);
        while (!ready.isEmpty()) {
            Cell cell = ready.remove();
            for (Cell successor : cell.successors) {
                successor.row = Math.max(successor.row, cell.row + 1);
                if (--successor.unplacedPredecessors == 0) {
                    ready.add(successor);
                }
            }
        }
        return cells.stream().allMatch(cell -> cell.unplacedPredecessors == 0);
    }

    private static int segments(List<Cell> cells) {
        return cells.stream()
                .flatMapToInt(cell -> cell.successors.stream().mapToInt(successor -> successor.row - cell.row))
                .sum();
    }

    /** Sorts the boxes into rows, and adds a crossing wherever an edge skips one. */
    private static List<List<Cell>> rows(List<Cell> cells) {
        List<List<Cell>> rows = new ArrayList<>();
        int last = cells.stream().mapToInt(cell -> cell.row).max().orElseThrow();
        while (rows.size() <= last) {
            rows.add(new ArrayList<>());
        }
        for (Cell cell : cells) {
            rows.get(cell.row).add(cell);
            for (Cell successor : cell.successors) {
                Cell from = cell;
                for (int row = cell.row + 1; row < successor.row; row++) {
                    Cell crossing = new Cell(List.of());
                    crossing.above.add(from);
                    rows.get(row).add(crossing);
                    from = crossing;
                }
                successor.above.add(from);
            }
        }
        return rows;
    }

    private static int width(List<Cell> row) {
        return row.stream().mapToInt(cell -> cell.width() + COLUMN_GAP).sum() - COLUMN_GAP;
    }

    /** Orders a row by where its edges come from, so that few cross, and centers it. Returns its bottom. */
    private static int place(List<Cell> row, int pictureWidth, int top) {
        row.sort(Comparator.comparingDouble(cell ->
                cell.above.stream().mapToInt(from -> from.center).average().orElse(0)));
        int bottom = top + row.stream().mapToInt(Cell::height).max().orElseThrow();
        int left = (pictureWidth - width(row)) / 2;
        for (Cell cell : row) {
            cell.center = left + cell.width() / 2;
            cell.top = top;
            cell.bottom = bottom;
            left += cell.width() + COLUMN_GAP;
        }
        return bottom;
    }

    /** An edge runs straight through each row, and bends only between rows. */
    private static String path(Cell from, Cell to) {
        String before =
                from.isBox() ? "M" + from.center + " " + (from.top + from.height()) : path(from.above.get(0), from);
        int middle = from.bottom + ROW_GAP / 3;
        return before + "V" + from.bottom + "C" + from.center + " " + middle + " " + to.center + " " + middle + " "
                + to.center + " " + (to.top - ROW_GAP / 4) + "V" + to.top;
    }

    /** Returns what a node does with the topics or stores that it uses. */
    public static String verb(Node node) {
        return switch (node.kind()) {
            case SOURCE -> "reads";
            case PROCESSOR -> "uses";
            case SINK -> "writes";
        };
    }

    private static List<String> lines(Node node) {
        String label = verb(node) + " ";
        List<String> lines = new ArrayList<>(List.of(shortened(node.name(), MAX_CHARACTERS)));
        int shown =
                node.uses().size() > MAX_DETAILS ? MAX_DETAILS - 1 : node.uses().size();
        node.uses()
                .subList(0, shown)
                .forEach(used -> lines.add(label + shortened(used, MAX_CHARACTERS - label.length())));
        if (shown < node.uses().size()) {
            lines.add("and " + (node.uses().size() - shown) + " more");
        }
        return lines;
    }

    /** Cuts out the middle, because generated names differ at their ends. */
    private static String shortened(String name, int length) {
        if (name.codePointCount(0, name.length()) <= length) {
            return name;
        }
        return name.substring(0, name.offsetByCodePoints(0, length / 2)) + "…"
                + name.substring(name.offsetByCodePoints(name.length(), -((length - 1) / 2)));
    }
}

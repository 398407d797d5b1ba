package io.flotilla.console.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.groups.ProcessorGraph.Kind;
import io.flotilla.client.groups.ProcessorGraph.Node;
import io.flotilla.console.groups.TopologyPicture.Box;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopologyPictureTest {
    private static Node node(String name, String... successors) {
        return new Node(name, Kind.PROCESSOR, List.of(), List.of(successors));
    }

    @Test
    void recordsFlowDownwardAndALongEdgePassesBesideTheBoxes() {
        var picture = TopologyPicture.of(List.of(
                        node("merge"),
                        node("right", "merge"),
                        node("left", "merge", "missing"),
                        node("in", "left", "right", "merge")))
                .orElseThrow();
        List<Box> boxes = picture.boxes();

        assertThat(boxes.get(3).y()).isLessThan(boxes.get(2).y());
        assertThat(boxes.get(2).y())
                .isEqualTo(boxes.get(1).y())
                .isLessThan(boxes.get(0).y());
        int right = boxes.get(2).x() + TopologyPicture.BOX_WIDTH;
        assertThat(boxes.get(1).x() + TopologyPicture.BOX_WIDTH)
                .isLessThan(boxes.get(2).x());
        assertThat(picture.width()).isGreaterThan(right + 10);
        assertThat(picture.edges()).hasSize(5);
    }

    @Test
    void longNamesAndListsAreShortened() {
        Node source =
                new Node("KSTREAM-" + "😀".repeat(99) + "-07", Kind.SOURCE, List.of("a", "b", "c", "d"), List.of());

        assertThat(TopologyPicture.of(List.of(source))
                        .orElseThrow()
                        .boxes()
                        .get(0)
                        .lines())
                .containsExactly(
                        "KSTREAM-" + "😀".repeat(6) + "…" + "😀".repeat(11) + "-07",
                        "reads a",
                        "reads b",
                        "and 2 more");
    }

    @Test
    void hugeDenseAndCyclicGraphsAreNotDrawn() {
        assertThat(TopologyPicture.of(chain(TopologyPicture.MAX_NODES, 1))).isPresent();
        assertThat(TopologyPicture.of(chain(TopologyPicture.MAX_NODES + 1, 1))).isEmpty();
        assertThat(TopologyPicture.of(chain(50, 50))).isEmpty();
        assertThat(TopologyPicture.of(List.of(node("a", "b"), node("b", "a")))).isEmpty();
        assertThat(TopologyPicture.of(List.of())).isEmpty();
    }

    /** Each node feeds the next {@code reach} ones. */
    private static List<Node> chain(int length, int reach) {
        return IntStream.range(0, length)
                .mapToObj(i -> node(
                        "n" + i,
                        IntStream.rangeClosed(i + 1, i + reach)
                                .mapToObj(next -> "n" + next)
                                .toArray(String[]::new)))
                .toList();
    }
}

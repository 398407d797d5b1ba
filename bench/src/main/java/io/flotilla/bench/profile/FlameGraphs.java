package io.flotilla.bench.profile;

import java.io.IOException;
import java.io.OutputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import one.convert.Arguments;
import one.convert.FlameGraph;
import org.jspecify.annotations.NullMarked;

/** Draws profiles with async-profiler's converter. */
@NullMarked
public final class FlameGraphs {
    private FlameGraphs() {}

    /** Writes an interactive HTML page of samples by stack, as {@link Profiler#stop} returns them. */
    public static void write(Path file, String title, Map<String, Long> stacks) throws IOException {
        StringBuilder collapsed = new StringBuilder();
        stacks.forEach((stack, samples) ->
                collapsed.append(stack).append(' ').append(samples).append('\n'));
        FlameGraph graph = new FlameGraph(new Arguments("--title", title));
        graph.parseCollapsed(new StringReader(collapsed.toString()));
        try (OutputStream out = Files.newOutputStream(file)) {
            graph.dump(out);
        }
    }
}

package io.flotilla.cli.group;

import io.flotilla.broker.config.read.NearestName;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.explain.group.GroupExplanation;
import io.flotilla.client.explain.group.GroupExplanation.Cause;
import io.flotilla.client.explain.group.GroupObserver;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupHistory;
import io.flotilla.client.groups.Groups;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla group explain}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "explain",
        description = {
            "Say whether a group keeps up, why not, and what to run next.",
            "Watches a group that is behind for up to 15 seconds."
        })
final class GroupExplainCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "GROUP", description = "Its id.")
    private String id;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    @Override
    public void run() {
        try (KafkaClient client = cluster.connect()) {
            GroupObserver.Result result = new GroupObserver(client).watch(find(new Groups(client)), this::announce);
            PrintWriter out = spec.commandLine().getOut();
            if (json) {
                out.println(Json.of(json(result)));
            } else {
                print(result, out);
            }
        }
    }

    private void announce() {
        if (!json) {
            PrintWriter err = spec.commandLine().getErr();
            err.println("Watching the group for up to 15 s...");
            err.flush();
        }
    }

    private Group find(Groups groups) {
        Optional<Group> found;
        try {
            found = groups.find(id);
        } catch (ClientException e) {
            // A typo in a team's prefix gets a denial.
            throw e.isDenial()
                    ? suggestion(groups)
                            .map(hint -> ClientException.fatal(e.getMessage() + "; " + hint))
                            .orElse(e)
                    : e;
        }
        return found.orElseThrow(() -> ClientException.fatal(
                "no group " + id + "; " + suggestion(groups).orElse("`flotilla group list` shows all groups")));
    }

    /** The brokers list only the groups that the user may describe. */
    private Optional<String> suggestion(Groups groups) {
        List<String> ids =
                groups.listAvailable().items().stream().map(Groups.Listed::id).toList();
        return Optional.ofNullable(NearestName.of(id, ids))
                .filter(nearest -> !nearest.equals(id))
                .map(nearest -> "did you mean " + Escapes.line(nearest) + "?");
    }

    private static void print(GroupObserver.Result result, PrintWriter out) {
        GroupExplanation explanation = result.explanation();
        out.println(Escapes.line(explanation.verdict()));
        explanation.causes().forEach(cause -> print(cause, out));
        explanation.notes().forEach(note -> out.println(Escapes.line(note)));
        GroupHistory history = result.samples().last().history();
        if (history != null) {
            out.println(Escapes.line(history.summary()));
        }
    }

    static void print(Cause cause, PrintWriter out) {
        out.println(Escapes.line(cause.text()));
        cause.steps().forEach(step -> out.printf("  %-16s %s%n", step.purpose() + ":", step.command()));
    }

    private static Map<String, Object> json(GroupObserver.Result result) {
        Group group = result.samples().last().group();
        GroupExplanation explanation = result.explanation();
        GroupHistory history = result.samples().last().history();
        return Json.object(
                "group", group.id(),
                "verdict", explanation.verdict(),
                "lag", group.lag(),
                "ageMs", group.ageMs(),
                "causes",
                        explanation.causes().stream()
                                .map(GroupExplainCommand::json)
                                .toList(),
                "notes", explanation.notes(),
                "sampledMs", result.samples().spanMs(),
                "rebalances", history == null ? null : GroupFormat.json(history));
    }

    static Map<String, Object> json(Cause cause) {
        Map<String, Object> json = Json.object("kind", Json.name(cause.kind()), "text", cause.text());
        json.putAll(cause.details());
        json.put(
                "next",
                cause.steps().stream()
                        .map(step -> Json.object("purpose", step.purpose(), "command", step.command()))
                        .toList());
        return json;
    }
}

package io.flotilla.cli.group;

import com.google.re2j.Pattern;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.HumanWriter;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.Groups;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla group export}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "export",
        description = {
            "Print groups' offsets as CSV, for `group seek --from-file` and Kafka's tools.",
            "A line is TOPIC,PARTITION,OFFSET. For several groups or a pattern, it starts with GROUP."
        })
final class GroupExportCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "The groups' ids.")
    private List<String> ids;

    @Option(names = "--regex", description = "Each GROUP is a regular expression for whole ids.")
    private boolean regex;

    @Override
    public void run() {
        List<Pattern> patterns =
                regex ? ids.stream().map(new Usage(spec)::pattern).toList() : List.of();
        List<String> lines = new ArrayList<>();
        try (KafkaClient client = cluster.connect()) {
            Groups groups = new Groups(client);
            for (Group group : regex
                    ? groups.matching(id -> patterns.stream().anyMatch(pattern -> pattern.matches(id)))
                    : ids.stream().distinct().map(groups::describe).toList()) {
                List<String> own = lines(group);
                if (own.isEmpty() && !regex) {
                    throw new CommandException("group " + group.id() + " has no offsets");
                }
                lines.addAll(own);
            }
        }
        if (lines.isEmpty()) {
            throw new CommandException(GroupSeekCommand.NO_MATCH);
        }
        PrintWriter out = HumanWriter.forDocument(spec.commandLine().getOut());
        lines.forEach(out::println);
    }

    private List<String> lines(Group group) {
        String id = regex || ids.size() > 1 ? group.id() : null;
        if (id != null && (id.contains("\n") || id.contains("\r"))) {
            throw new CommandException(
                    "the id of group " + Escapes.line(id) + " has a line break; export that group alone");
        }
        List<String> lines = new ArrayList<>();
        for (Group.Progress progress : group.partitions()) {
            Long offset = progress.offset();
            if (offset != null) {
                lines.add(new OffsetFile.Row(id, progress.partition(), offset).csv());
            }
        }
        return lines;
    }
}

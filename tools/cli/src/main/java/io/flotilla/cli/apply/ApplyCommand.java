package io.flotilla.cli.apply;

import io.flotilla.broker.config.SettingScope;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.text.Amounts;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla apply}. */
@Command(
        name = "apply",
        description = "Compare a file of topics, group settings, ACLs and quotas with the cluster, and apply it.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:failed; the message says why",
            "2:wrong usage",
            "3:with --check or --yes: the cluster still differs"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ApplyCommand implements Callable<Integer> {
    private static final int DIFFERS = 3;
    private static final int MAX_LISTED = 20;

    private final InputStream in;

    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(
            paramLabel = "FILE",
            arity = "1..*",
            description =
                    "YAML or JSON, as `flotilla export` writes it; a folder of such files; or - for standard input.")
    private List<Path> files;

    @Option(names = "--yes", description = "Make the changes; without it, they are only shown.")
    private boolean yes;

    @Option(names = "--check", description = "Exit with 3 if the cluster differs from the file.")
    private boolean check;

    @Option(
            names = "--prune",
            paramLabel = "KIND",
            split = ",",
            description =
                    "Also delete what the file lacks: topics, settings, acls, quotas or groups (only their settings).")
    private List<Kind> pruned = new ArrayList<>();

    @Option(
            names = "--scope",
            paramLabel = "PREFIX",
            description = "Prune only names that start with this. Repeatable.")
    private List<String> scope = new ArrayList<>();

    @Option(
            names = "--only",
            paramLabel = "PREFIX",
            description = "Refuse a file with anything outside this prefix, and prune only within it. Repeatable.")
    private List<String> only = new ArrayList<>();

    @Option(
            names = "--allow-lockout",
            description = "Allow changes that take the right to manage ACLs from a principal.")
    private boolean allowsLockout;

    @Option(
            names = "--allow-key-split",
            description =
                    "Allow more partitions in a compacted topic with records, or while a group lags on records with keys.")
    private boolean allowsKeySplit;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    public ApplyCommand(InputStream in) {
        this.in = in;
    }

    @Override
    public Integer call() throws IOException {
        Usage usage = new Usage(spec);
        usage.requireAtMostOne("--yes", "--check");
        usage.require(
                scope.isEmpty() || !pruned.isEmpty(),
                "--scope limits --prune, which is missing; --only limits the whole file");
        usage.require(!scope.contains(""), "--scope must not be empty");
        usage.require(!only.contains(""), "--only must not be empty");
        usage.require(scope.stream().allMatch(new Scope(only)::covers), "--scope must lie within --only");
        Definitions definitions = DefinitionsReader.read(files, in);
        refuseOutside(new Scope(only), definitions);
        Scope pruning = new Scope(scope.isEmpty() ? only : scope);
        try (KafkaClient client = cluster.connect()) {
            Plan plan = new Planner(client, definitions, Set.copyOf(pruned), pruning).plan(allowsLockout);
            warnOfOutside(definitions, plan);
            usage.warnOfIgnored(
                    SettingScope.TOPIC, plan.namesSetBy(Change.Step.CREATE_TOPIC, Change.Step.ALTER_SETTINGS));
            usage.warnOfIgnored(SettingScope.GROUP, plan.namesSetBy(Change.Step.ALTER_GROUP));
            cluster.confirmation(client).warn(plan.preview);
            if (yes && !allowsKeySplit) {
                plan.splitsKeys.forEach(topic -> plan.problems.add("topic " + topic
                        + ": more partitions would split the records of a key; add --allow-key-split to accept that"));
            }
            if (yes && plan.problems.isEmpty()) {
                plan.apply();
            }
            report(plan);
            return (check || yes) && plan.differs() ? DIFFERS : 0;
        }
    }

    private static void refuseOutside(Scope allowed, Definitions file) {
        List<String> outside = Stream.concat(
                        file.scope().prefixes().stream()
                                .filter(prefix -> !allowed.covers(prefix))
                                .map(prefix -> "scope " + prefix),
                        OutOfScope.find(file, allowed).stream().map(OutOfScope::toString))
                .toList();
        if (!outside.isEmpty()) {
            throw new CommandException("the file reaches outside --only "
                    + Escapes.line(String.join(", ", allowed.prefixes())) + ":\n" + list(outside)
                    + "\nRemove these from the file, or allow their prefix with another --only. Nothing was changed.");
        }
    }

    /** Of several documents, some may have no scope on purpose, so then only the option counts. */
    private void warnOfOutside(Definitions file, Plan plan) {
        Scope named = scope.isEmpty() && only.isEmpty() && file.parts().isEmpty() ? file.scope() : new Scope(scope);
        Map<String, List<Change>> byName = plan.changes.stream().collect(Collectors.groupingBy(Change::name));
        List<String> changed = OutOfScope.find(file, named).stream()
                .filter(part -> (part.name() == null ? plan.changes : byName.getOrDefault(part.name(), List.of()))
                        .stream().anyMatch(part::isAppliedBy))
                .map(OutOfScope::toString)
                .toList();
        if (!changed.isEmpty()) {
            PrintWriter err = spec.commandLine().getErr();
            err.println(
                    "warning: a scope limits only pruning, and the file changes these outside it; --only would refuse that:");
            list(changed).lines().forEach(err::println);
        }
    }

    private static String list(List<String> items) {
        return items.stream()
                        .limit(MAX_LISTED)
                        .map(item -> "  " + Escapes.line(item))
                        .collect(Collectors.joining("\n"))
                + (items.size() > MAX_LISTED ? "\n  and " + (items.size() - MAX_LISTED) + " more" : "");
    }

    private void report(Plan plan) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(PlanFormat.json(plan));
        } else {
            PlanFormat.text(plan, out);
        }
        String changes = Amounts.count(plan.changes.size(), "change");
        if (!plan.problems.isEmpty()) {
            throw new CommandException(plan.problems.stream()
                    .map(Escapes::line)
                    .collect(Collectors.joining("\n", "", "\nNothing was changed.")));
        }
        if (plan.failure() != null) {
            throw new CommandException("%s\nApplied %d of %s. Run the command again to continue."
                    .formatted(plan.failure(), plan.applied(), changes));
        }
        if (json) {
            return;
        }
        if (!plan.changes.isEmpty()) {
            out.println(
                    yes
                            ? "Applied " + changes + "."
                            : changes + " to make. Nothing was changed; --yes applies the file.");
        } else if (!plan.differs()) {
            out.println("The cluster matches the file.");
        }
    }
}

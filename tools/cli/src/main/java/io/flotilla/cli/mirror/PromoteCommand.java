package io.flotilla.cli.mirror;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.DurationArgument;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Escapes;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.MirrorStatus;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.mirror.Mirrors.Action;
import io.flotilla.client.mirror.Mirrors.Selection;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.DescribeMirrorsResponse.Hazard;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla mirror promote}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "promote",
        description = {
            "Open mirrors for writes, once the source's producers have stopped and nothing is missing.",
            "The cluster does the work: Ctrl-C and a timeout end only the waiting."
        })
final class PromoteCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "NAME", description = MirrorCommand.LINK)
    private String name;

    @Option(names = "--topics", paramLabel = "REGEX", description = "Only the mirrors whose whole name matches.")
    private @Nullable String topics;

    @Option(names = "--yes", description = "Do it. Without this, only show what would happen.")
    private boolean yes;

    @Option(
            names = "--allow-split-groups",
            description = "Promote although a group has worked on both clusters, and so repeats or skips records.")
    private boolean allowSplitGroups;

    @Option(names = "--without-state", description = "Promote although a Streams group lacks state topics.")
    private boolean withoutState;

    @Mixin
    private WithoutGroupsOption withoutGroups;

    @Option(
            names = "--hold",
            description = "Let producers move here and retry, but open no topic until you promote again.")
    private boolean hold;

    @Option(names = "--cancel", description = "Cancel a promotion that still waits for the source.")
    private boolean cancel;

    @Option(names = "--no-wait", description = "Arm the promotion, and return.")
    private boolean noWait;

    @Option(
            names = "--timeout-ms",
            converter = DurationArgument.Millis.class,
            paramLabel = "MS",
            description = "How long to wait (default: 600000).")
    private int timeoutMs = 600_000;

    @Override
    public Integer call() throws InterruptedException {
        Usage usage = new Usage(spec);
        usage.requireAtMostOne("--cancel", "--hold", "--no-wait", "--timeout-ms");
        usage.requireAtMostOne("--cancel", "--allow-split-groups");
        usage.requireAtMostOne("--cancel", "--without-state");
        usage.requireAtMostOne("--cancel", "--without-groups");
        usage.requirePositive("--timeout-ms", timeoutMs, Integer.MAX_VALUE);
        try (KafkaClient client = cluster.connect()) {
            Mirrors mirrors = new Mirrors(client);
            if (cancel) {
                cancel(mirrors);
            } else {
                promote(mirrors);
            }
        }
        return 0;
    }

    private void cancel(Mirrors mirrors) {
        AlterMirrorResponse response = mirrors.alter(name, Action.CANCEL_PROMOTION, Selection.ofTopics(topics), false);
        MirrorCommand.warn(spec, response);
        out().println(
                        response.topics().isEmpty()
                                ? "No promotion is waiting."
                                : "Cancelled the promotion of " + StatusFormat.some(response.topics()));
    }

    private void promote(Mirrors mirrors) throws InterruptedException {
        Action opening = allowSplitGroups ? Action.PROMOTE_WITH_SPLIT_GROUPS : Action.PROMOTE;
        Action action = hold ? Action.HOLD_PROMOTION : opening;
        // The dry run has the link read its source, so the status after it is current.
        AlterMirrorResponse plan = mirrors.alter(name, action, Selection.ofTopics(topics), true);
        MirrorCommand.warn(spec, plan);
        MirrorStatus before = mirrors.status();
        if (yes) {
            withoutGroups.checkPromotion(before.link(name), before.unpromoted(plan.topics()));
            refuseSplitGroups(before.link(name), plan.topics());
            before.link(name).hazards().forEach(hazard -> MirrorCommand.warn(spec, hazard.message()));
            refuseMissingState(before.link(name), plan.topics());
            plan = mirrors.alter(name, action, Selection.ofTopics(topics), false);
        }
        List<String> covered = before.unpromoted(plan.topics());
        if (covered.isEmpty()) {
            out().println("These topics are promoted already.");
        } else if (yes && hold) {
            out().println("Holding the promotion of " + StatusFormat.some(covered));
            out().println("Move the producers, then repeat the command without --hold before their retries end.");
            MirrorCommand.warn(
                    spec, "producers with acks=0 or few retries drop their records here until then; keep them stopped");
        } else if (yes) {
            follow(mirrors, covered);
        } else {
            preview(before, covered);
        }
    }

    private void refuseSplitGroups(MirrorLink link, List<String> promoted) {
        List<String> groups = link.splitGroups(promoted).stream()
                .map(group -> Escapes.line(group.message()))
                .toList();
        if (!allowSplitGroups && !groups.isEmpty()) {
            throw new CommandException(String.join("\n", groups) + "\nIf that does no harm, add --allow-split-groups.");
        }
    }

    private void refuseMissingState(MirrorLink link, List<String> promoted) {
        List<String> groups =
                link.groupsWithoutState(promoted).stream().map(Hazard::name).toList();
        if (!withoutState && !groups.isEmpty()) {
            throw new CommandException(
                    "nothing was promoted, because Streams groups lack state topics: " + StatusFormat.some(groups)
                            + "\nMirror those topics first. If the groups do not need them, add --without-state.");
        }
    }

    private void preview(MirrorStatus status, List<String> covered) {
        new StatusFormat(out(), System.currentTimeMillis())
                .print(List.of(status.link(name).only(covered)), false);
        out().printf(
                        "This would promote %s. Each opens for writes, and stops copying for good,"
                                + " once its source stands still and nothing is missing.%n",
                        Amounts.count(covered.size(), "topic"));
        out().println("Nothing was changed. Add --yes to do it.");
    }

    private void follow(Mirrors mirrors, List<String> covered) throws InterruptedException {
        String armed = "The promotion stays armed. Repeat the command to wait for it, or add --cancel.";
        out().println("Armed the promotion of " + StatusFormat.some(covered));
        spec.commandLine()
                .getErr()
                .println(
                        "A topic opens at its first pause at the source. If producers still write there, use --hold instead.");
        if (noWait) {
            out().println("Follow it with: flotilla mirror status " + name);
            return;
        }
        new PromotionWait(mirrors, name, covered, armed, link -> refuseSplitGroups(link, covered))
                .await(spec.commandLine(), Duration.ofMillis(timeoutMs));
        out().printf(
                        "Promoted %s. Deny writes on the source: they are no longer copied.%n",
                        Amounts.count(covered.size(), "topic"));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}

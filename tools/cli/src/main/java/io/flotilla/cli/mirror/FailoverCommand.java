package io.flotilla.cli.mirror;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.DurationArgument;
import io.flotilla.cli.options.Usage;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.FailoverCost;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.MirrorStatus;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.mirror.Mirrors.Newest;
import io.flotilla.client.mirror.Mirrors.Selection;
import io.flotilla.client.preview.Preview;
import io.flotilla.wire.message.AlterMirrorResponse;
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

/** {@code flotilla mirror failover}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "failover",
        description = "Open mirrors for writes now, without the source. What was not copied stays missing.")
final class FailoverCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "NAME", description = MirrorCommand.LINK)
    private String name;

    @Option(names = "--topics", paramLabel = "REGEX", description = "Only the mirrors whose whole name matches.")
    private @Nullable String topics;

    @Option(names = "--yes", description = "Do it. Without this, only show what it would lose and repeat.")
    private boolean yes;

    @Option(
            names = "--newest-offsets",
            description = "Do not rewind groups. They skip the input whose output was not copied.")
    private boolean newestOffsets;

    @Option(
            names = "--newest-records",
            description = "Keep all copied records, instead of ending at the cut. This may split transactions.")
    private boolean newestRecords;

    @Mixin
    private WithoutGroupsOption withoutGroups;

    @Option(
            names = "--timeout-ms",
            converter = DurationArgument.Millis.class,
            paramLabel = "MS",
            description = "How long to wait for the partitions' leaders (default: 60000).")
    private int timeoutMs = 60_000;

    @Override
    public Integer call() throws InterruptedException {
        new Usage(spec).requirePositive("--timeout-ms", timeoutMs, Integer.MAX_VALUE);
        PrintWriter out = spec.commandLine().getOut();
        try (KafkaClient client = cluster.connect()) {
            Mirrors mirrors = new Mirrors(client);
            Selection selection = Selection.ofTopics(topics);
            Newest newest = new Newest(newestRecords, newestOffsets);
            AlterMirrorResponse plan = mirrors.failOver(name, selection, newest, true);
            MirrorCommand.warn(spec, plan);
            // Read first: the failover ends the open transactions, and the leaders forget the source.
            MirrorStatus before = mirrors.statusWithGroups();
            List<String> planned = before.unpromoted(plan.topics());
            if (planned.isEmpty()) {
                out.println("These topics are promoted already.");
                return 0;
            }
            MirrorLink link = before.link(name).only(planned);
            FailoverCost cost = FailoverCost.of(link);
            new StatusFormat(out, System.currentTimeMillis()).printRisk(link, !newestOffsets, newestRecords);
            String removed = newestRecords || cost.cutMs() == null ? "" : ", or that follow its cut,";
            cluster.confirmation(client)
                    .warn(Preview.of("The records that link " + name + " has not copied" + removed + " stay missing in "
                            + StatusFormat.some(planned) + "."));
            if (!yes) {
                boolean mustChoose = cost.needsNewestRecords() && !newestRecords;
                out.println("Nothing was changed. Add " + (mustChoose ? "--newest-records " : "") + "--yes to do it.");
                return 0;
            }
            withoutGroups.checkFailover(before.link(name), planned);
            AlterMirrorResponse done = mirrors.failOver(name, selection, newest, false);
            done.warnings().stream()
                    .filter(warning -> !plan.warnings().contains(warning))
                    .forEach(warning -> MirrorCommand.warn(spec, warning));
            List<String> covered = before.unpromoted(done.topics());
            String afterwards = "The failover goes on: each partition opens once it has a leader.";
            new PromotionWait(mirrors, name, covered, afterwards, _ -> {})
                    .await(spec.commandLine(), Duration.ofMillis(timeoutMs));
            out.printf(
                    "Failed over %s. Keep producers away from the source: its records are no longer copied.%n",
                    Amounts.count(covered.size(), "topic"));
        }
        return 0;
    }
}

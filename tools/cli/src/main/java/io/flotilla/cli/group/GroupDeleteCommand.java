package io.flotilla.cli.group;

import com.google.re2j.Pattern;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.Bulk;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Confirmation;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.SettingUnits;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.Groups.Listed;
import io.flotilla.client.groups.OffsetLoss;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.queues.QueueReport;
import io.flotilla.wire.message.RedriveGroups;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla group delete}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(name = "delete", description = "Delete groups that have no members, with their offsets.")
final class GroupDeleteCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "GROUP", description = "The groups' ids (default with --idle: all).")
    private List<String> ids = new ArrayList<>();

    @Option(names = "--regex", description = "Each GROUP is a regular expression for whole ids.")
    private boolean regex;

    @Option(
            names = "--idle",
            paramLabel = "DURATION",
            description = "Only groups that have had no member and no commit for this long, such as 12h or 3d.")
    private @Nullable String idle;

    @Option(
            names = "--yes",
            description =
                    Confirmation.HELP + " With --regex or --idle, delete the matches; without it they are only listed.")
    private boolean yes;

    @Override
    public void run() {
        Usage usage = new Usage(spec);
        usage.require(
                !ids.isEmpty() || (idle != null && !regex),
                "Name the groups, or choose them with --regex PATTERN or --idle DURATION.");
        List<Pattern> patterns = ids.stream()
                .map(id -> usage.pattern(regex ? id : Pattern.quote(id)))
                .toList();
        Duration minIdle = idle == null ? null : parseIdle(idle);
        try (KafkaClient client = cluster.connect()) {
            if (regex || minIdle != null) {
                deleteMatches(client, patterns, minIdle);
            } else {
                List<String> named = ids.stream().distinct().toList();
                cluster.confirmation(client).require(preview(client, named), yes);
                deleteEach(new Groups(client), named);
            }
        }
    }

    private static Preview preview(KafkaClient client, List<String> ids) {
        Preview offsets = OffsetLoss.ofDeletion(client, ids);
        return offsets.isHarmless()
                ? offsets
                : QueueReport.readIfSupported(client).addTo(offsets, ids);
    }

    private Duration parseIdle(String text) {
        String help = "--idle needs a duration with its unit, such as 30m, 12h or 3d, but was '" + text + "'";
        return SettingUnits.duration(text).orElseThrow(() -> new ParameterException(spec.commandLine(), help));
    }

    private void deleteMatches(KafkaClient client, List<Pattern> patterns, @Nullable Duration minIdle) {
        Groups groups = new Groups(client);
        List<Listed> all = groups.list();
        Groups.IdleTimes known = groups.idleTimes();
        if (minIdle != null && !known.missingBrokers().isEmpty()) {
            throw new CommandException("brokers " + known.missingBrokers() + " did not report idle times; try again");
        }
        Map<String, Duration> idleTimes = known.byGroup();
        List<Listed> selected = all.stream()
                .filter(group -> group.state().equals("Empty"))
                .filter(group ->
                        patterns.isEmpty() || patterns.stream().anyMatch(pattern -> pattern.matches(group.id())))
                .filter(group -> minIdle == null
                        || (idleTimes.containsKey(group.id())
                                && idleTimes.get(group.id()).compareTo(minIdle) >= 0))
                .toList();
        // Without its group, a redrive sends old letters again, unless a link brings the group back. It is nearly
        // always idle.
        Set<String> mirrored = minIdle == null ? MirroredRedrives.among(client, selected) : Set.of();
        List<Listed> matches = selected.stream()
                .filter(group -> !RedriveGroups.includes(group.id()) || mirrored.contains(group.id()))
                .toList();
        if (minIdle == null) {
            warnOfRecentUse(matches, idleTimes);
        }
        cluster.confirmation(client)
                .warn(preview(client, matches.stream().map(Listed::id).toList()));
        if (matches.isEmpty()) {
            err().println("No group without members matches."
                    + (regex ? " A pattern must match the whole id, as in 'report-.*'." : ""));
        } else if (yes) {
            deleteEach(groups, groups.deleteAll(matches, this::printDeleted));
        } else {
            preview(matches, idleTimes);
        }
    }

    private void warnOfRecentUse(List<Listed> matches, Map<String, Duration> idleTimes) {
        List<String> recent = matches.stream()
                .map(Listed::id)
                .filter(id -> idleTimes.containsKey(id) && idleTimes.get(id).toHours() < 1)
                .toList();
        if (!recent.isEmpty()) {
            err().println("warning: " + Amounts.count(recent.size(), "group")
                    + " had a commit or a member in the last hour, such as " + Escapes.line(recent.get(0))
                    + ". Consumers such as Flink's use a group without being members; --idle 1h spares those groups");
        }
    }

    private void preview(List<Listed> matches, Map<String, Duration> idleTimes) {
        Listing listing = new Listing("group", "type", "idle");
        for (Listed group : matches) {
            Duration time = idleTimes.get(group.id());
            listing.row(group.id(), group.type(), time == null ? null : Amounts.duration(time));
        }
        listing.print(spec.commandLine().getOut(), false);
        err().println("Nothing was changed. Add --yes to delete " + Amounts.count(matches.size(), "group") + ".");
    }

    private void deleteEach(Groups groups, List<String> chosen) {
        Bulk.forEach(spec, "groups", chosen, id -> {
            groups.delete(id);
            printDeleted(id);
        });
    }

    private void printDeleted(String id) {
        spec.commandLine().getOut().println("Deleted group " + id);
    }

    private PrintWriter err() {
        return spec.commandLine().getErr();
    }
}

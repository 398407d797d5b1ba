package io.flotilla.cli.partition;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.PartitionName;
import io.flotilla.cli.options.Usage;
import io.flotilla.client.admin.ReplicaReports;
import io.flotilla.client.admin.ReplicaReports.Report;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.explain.Recovery;
import io.flotilla.client.preview.Preview;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.ReplicaCodes;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla partition recover}: the unsafe way out when a majority is lost for good. Looks first, and only then acts. */
@Command(
        name = "recover",
        description = {
            "Force one surviving replica to lead when a majority of a partition's replicas is lost for good. A corrupt replica"
                    + " keeps the records before the corruption. If no replica has any data, the partition restarts empty.",
            "Without --unsafe --yes it only shows the plan and what is at risk. Records that only the lost replicas had are"
                    + " gone afterwards, acknowledged or not. Wipe no disk: a broker may return on its old one, and keeps those"
                    + " records in a -stray directory. After a recovery of the metadata, start old brokers one at a time while the survivor runs."
        })
final class RecoverCommand implements Runnable {
    /** How long brokers may take to open their replicas once the metadata is led again. */
    private static final int LOOKS = 60;

    private static final long LOOK_MS = 500;

    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(
            arity = "0..*",
            paramLabel = "TOPIC-N",
            description = "The partitions; __cluster_metadata-0 is the cluster's metadata.")
    private List<String> partitions = new ArrayList<>();

    @Option(names = "--all", description = "All partitions that have lost their majority, or whose copies diverge.")
    private boolean all;

    @Option(
            names = "--history-of",
            split = ",",
            paramLabel = "BROKER",
            description = "Where copies diverge across an earlier recovery, keep the history that these brokers have.")
    private Set<Integer> historyOf = new TreeSet<>();

    @Option(names = "--unsafe", description = "Confirm that records can be lost.")
    private boolean unsafe;

    @Option(names = "--yes", description = "Do it.")
    private boolean yes;

    @Override
    public void run() {
        if (yes && !unsafe) {
            throw new ParameterException(spec.commandLine(), "--yes needs --unsafe: records can be lost");
        }
        if (all != partitions.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "Name the partitions, or say --all.");
        }
        List<PartitionName> named = new Usage(spec).partitions(partitions);
        try (KafkaClient client = cluster.connect()) {
            ReplicaReports reports = new ReplicaReports(client);
            ReplicaReports.Survey survey = reports.surveyAll();
            survey.split().ifPresent(split -> RecoveryFormat.printSplit(split, out()));
            List<Recovery> needed =
                    all ? Recovery.needed(survey.reports(), historyOf) : select(named, survey.reports());
            if (needed.isEmpty() && survey.split().isPresent()) {
                throw new CommandException(
                        "this side of the split has its majorities; ask a broker of the other cluster with --bootstrap");
            }
            RecoveryFormat.print(needed, out());
            if (needed.isEmpty()) {
                survey.reports().forEach((broker, report) -> {
                    if (report instanceof ReplicaReports.Report.Unreachable) {
                        client.brokers().warn(broker, "did not answer", "the list of partitions to recover");
                    }
                });
                return;
            }
            cluster.confirmation(client)
                    .warn(Preview.all(needed.stream()
                            .map(recovery -> Preview.of("Partition " + recovery.name()
                                    + " loses the records that only its lost replicas have."))
                            .toList()));
            if (yes) {
                carryOut(reports, needed);
            } else {
                RecoveryFormat.printAdvice(needed, all, historyOf, out());
            }
        }
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private List<Recovery> select(List<PartitionName> named, SortedMap<Integer, Report> reports) {
        List<String> names = new ArrayList<>(
                named.stream().map(PartitionName::toString).distinct().toList());
        List<Recovery> wanted = Recovery.needed(reports, historyOf).stream()
                .filter(recovery -> names.remove(recovery.name()))
                .toList();
        if (!names.isEmpty()) {
            throw new CommandException(
                    "%s: there is a leader, or a majority that can elect one, or no running broker knows the name;"
                                    .formatted(String.join(", ", names))
                            + " check the spelling, and ask `flotilla partition explain`");
        }
        return wanted;
    }

    private void carryOut(ReplicaReports reports, List<Recovery> needed) {
        requireChoices(needed);
        List<Recovery> rest = new ArrayList<>(needed);
        if (needed.get(0).isMetadata() && needed.get(0).survivor() >= 0) {
            recover(reports, rest.remove(0));
            if (!needed.get(0).beginsAnew() && !needed.get(0).keepsLeader()) {
                RecoveryFormat.printAfterMetadata(out());
            }
            // Brokers that were started without metadata open their other replicas only now.
            rest = all ? awaitReplicas(reports) : rest;
            requireChoices(rest);
        }
        List<String> failed = new ArrayList<>();
        List<String> unsaid = new ArrayList<>();
        for (Recovery recovery : rest) {
            if (recovery.survivor() < 0) {
                failed.add(recovery.name());
            } else if (all && (recovery.isPremature() || givesUpMuch(recovery) && !isAmong(needed, recovery))) {
                unsaid.add(recovery.name());
            } else {
                recover(reports, recovery);
            }
        }
        if (!failed.isEmpty()) {
            throw new CommandException("no replica is left of " + String.join(", ", failed));
        }
        if (!unsaid.isEmpty()) {
            throw new CommandException(
                    "skipped, because more of their records may still be saved: " + String.join(", ", unsaid)
                            + ". Run without --yes to see what would be lost, then name these partitions");
        }
    }

    private static void requireChoices(List<Recovery> needed) {
        List<String> names = needed.stream()
                .filter(Recovery::needsChoice)
                .map(Recovery::name)
                .toList();
        if (!names.isEmpty()) {
            throw new CommandException(
                    "the copies of " + String.join(", ", names)
                            + " diverge. Run without --yes to see their histories, then name brokers of only one with --history-of");
        }
    }

    private static boolean givesUpMuch(Recovery recovery) {
        return recovery.beginsAnew() || recovery.isDamaged();
    }

    /** Whether somebody has been told of it before it is done. */
    private static boolean isAmong(List<Recovery> told, Recovery recovery) {
        return told.stream().anyMatch(other -> other.name().equals(recovery.name()));
    }

    private void recover(ReplicaReports reports, Recovery recovery) {
        if (recovery.keepsLeader()) {
            out().printf("%s: keeps its leader. The copies that diverge become stray logs.%n", recovery.name());
            out().flush();
        } else {
            force(reports, recovery);
        }
        // Last, or they could yield to the leader whose history the operator gives up.
        recovery.rolledBack().forEach(reports::yieldToLeader);
    }

    private void force(ReplicaReports reports, Recovery recovery) {
        ForceReplicaResponse forced = reports.force(recovery.survivor(), recovery.chosen(), recovery.highestTerm());
        long first = recovery.chosen().logStartOffset();
        long last = forced.highWatermark() - 1;
        out().printf(
                        "%s: broker %d is the only voter now and leads in term %d. It %s; others are added again as the cluster's"
                                + " metadata says.%n",
                        recovery.name(),
                        recovery.survivor(),
                        forced.term(),
                        last >= first
                                ? "serves offsets " + first + " to " + last
                                : recovery.isMetadata() ? "starts a new metadata log" : "has no records");
        out().flush();
    }

    /** What is left to do once all brokers that answer have opened what they can. */
    private List<Recovery> awaitReplicas(ReplicaReports reports) {
        SortedMap<Integer, Report> now = reports.askAll();
        TreeSet<Integer> seen = new TreeSet<>();
        for (int look = 0; look < LOOKS && isOpening(now, seen); look++) {
            try {
                Thread.sleep(LOOK_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CommandException("interrupted");
            }
            now = reports.askAll();
        }
        return Recovery.needed(now, historyOf).stream()
                .filter(recovery -> !recovery.isMetadata())
                .toList();
    }

    private static boolean isOpening(SortedMap<Integer, Report> reports, TreeSet<Integer> seen) {
        boolean opening = false;
        for (int broker : reports.keySet()) {
            if (reports.get(broker) instanceof Report.Answered answered) {
                // One more look at each: its metadata may still grow.
                opening |= seen.add(broker);
                opening |= answered.response().replicas().stream()
                        .anyMatch(replica -> replica.state() == ReplicaCodes.NOT_OPENED && replica.problem() == null);
            }
        }
        return opening;
    }
}

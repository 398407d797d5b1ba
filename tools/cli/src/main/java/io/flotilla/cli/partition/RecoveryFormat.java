package io.flotilla.cli.partition;

import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Table;
import io.flotilla.client.admin.ClusterSplit;
import io.flotilla.client.explain.History;
import io.flotilla.client.explain.Recovery;
import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Prints what an unsafe recovery would do, and what it would cost. */
final class RecoveryFormat {
    private RecoveryFormat() {}

    static void print(List<Recovery> needed, PrintWriter out) {
        if (needed.isEmpty()) {
            out.println("No partition has lost its majority: there is nothing to recover.");
        }
        for (Recovery recovery : needed) {
            print(recovery, out);
        }
        out.flush();
    }

    static void printSplit(ClusterSplit split, PrintWriter out) {
        out.printf("%s.%n%s%n%n", Escapes.line(split.message()), ClusterSplit.ADVICE);
        out.flush();
    }

    private static void print(Recovery recovery, PrintWriter out) {
        out.printf("%s%s%n", recovery.name(), recovery.isMetadata() ? ", the cluster's metadata" : "");
        if (!recovery.quorum().isEmpty()) {
            out.println("  " + recovery.quorum());
        }
        if (recovery.histories().size() > 1) {
            printHistories(recovery, out);
            return;
        }
        if (recovery.survivor() < 0) {
            out.println("  No replica is left to recover from.");
            out.println();
            return;
        }
        if (recovery.isMetadata() && recovery.beginsAnew()) {
            printNewMetadata(recovery, out);
            return;
        }
        if (recovery.isDamaged()) {
            printDamaged(recovery, out);
            return;
        }
        if (recovery.beginsAnew()) {
            printBeginning(recovery, out);
            return;
        }
        Table table = new Table(
                "  SURVIVOR", "TERM", "LAST TERM", "LAST INDEX", "COMMITTED", "LOG START", "HIGH WATERMARK", "LOG END");
        recovery.survivors()
                .forEach((broker, replica) -> table.row(
                        "  " + broker,
                        replica.term(),
                        replica.lastTerm(),
                        replica.lastIndex(),
                        replica.commitIndex(),
                        replica.logStartOffset(),
                        replica.highWatermark(),
                        replica.logEndOffset()));
        table.print(out);
        Replica chosen = recovery.chosen();
        long committed = chosen.highWatermark();
        long end = chosen.logEndOffset();
        out.printf("  Recovers from: broker %d, which has most of the log.%n", recovery.survivor());
        if (chosen.forgetful()) {
            out.println("  This replica has also lost records that it acknowledged, but there is no better one.");
        }
        out.printf(
                "  Kept: %s.%n",
                committed > chosen.logStartOffset()
                        ? "offsets %d to %d, known to be committed".formatted(chosen.logStartOffset(), committed - 1)
                        : "no offset is known to be committed");
        if (end > committed) {
            out.printf(
                    "  At risk: offsets %d to %d are held by broker %d but not known to be committed."
                            + " Recovery commits them, even if other records were acknowledged at these offsets.%n",
                    committed, end - 1, recovery.survivor());
        }
        out.printf("  Lost: every record from offset %d on that %s acknowledged.%n", end, brokers(recovery.lost()));
        if (recovery.isMetadata()) {
            out.println("  These are changes of topics, settings, users and ACLs.");
        }
        out.println();
    }

    private static void printHistories(Recovery recovery, PrintWriter out) {
        out.println(
                "  Its copies diverge across an earlier recovery, as when original volumes return after a restore.");
        Table table = new Table("  HISTORY", "ON", "LAST TERM", "LOG START", "HIGH WATERMARK", "LOG END");
        List<History> histories = recovery.histories();
        for (int i = 0; i < histories.size(); i++) {
            Replica best = histories.get(i).best();
            table.row(
                    i == histories.size() - 1 ? "  original" : "  recovered",
                    brokers(histories.get(i).brokers()),
                    best.lastTerm(),
                    best.logStartOffset(),
                    best.highWatermark(),
                    best.logEndOffset());
        }
        table.print(out);
        if (recovery.needsChoice()) {
            out.println("  Choose one: name its brokers with --history-of.");
        } else if (recovery.keepsLeader()) {
            out.println("  Keeps its leader, which has the chosen history.");
        } else {
            out.printf("  Recovers from: broker %d, which has most of the chosen history.%n", recovery.survivor());
        }
        out.println("  Lost: the records that only another history has. Its brokers keep them in stray logs.");
        out.println();
    }

    private static void printNewMetadata(Recovery recovery, PrintWriter out) {
        int broker = recovery.survivor();
        if (recovery.isDamaged()) {
            out.printf("  Corrupt on broker %d: %s%n", broker, recovery.chosen().problem());
        }
        out.printf("  Re-created: on broker %d, with the topics whose logs it has.%n", broker);
        out.println("  Kept: all records of these topics, and the offsets that groups have committed.");
        out.println("  Lost: the configuration of topics and brokers, and all users, ACLs and quotas."
                + " The topics delete nothing until their cleanup.policy, retention.ms and"
                + " retention.bytes are set again. The remains of the old metadata are kept in a directory that ends"
                + " in -stray.");
        out.println(
                "  Refused while other brokers of the cluster are running, because they have a copy: inspect one of them with -b.");
        out.println();
    }

    private static void printDamaged(Recovery recovery, PrintWriter out) {
        Replica chosen = recovery.chosen();
        out.printf("  Corrupt on broker %d: %s%n", recovery.survivor(), chosen.problem());
        if (recovery.beginsAnew()) {
            out.printf("  Re-created: on broker %d, empty, from offset 0.%n", recovery.survivor());
            out.println("  Lost: every record it ever had. The remains of its log are kept in a directory that"
                    + " ends in -stray.");
        } else {
            printBeforeDamage(recovery, chosen, out);
        }
        if (!recovery.untold().isEmpty()) {
            out.printf("  Lost as well: what %s may still have.%n", brokers(recovery.untold()));
        }
        out.println();
    }

    private static void printBeforeDamage(Recovery recovery, Replica chosen, PrintWriter out) {
        long soundEnd = chosen.highWatermark();
        out.printf("  Recovers from: broker %d, with the records before the corruption.%n", recovery.survivor());
        out.printf(
                "  Kept: %s.%n",
                soundEnd > chosen.logStartOffset()
                        ? "offsets %d to %d".formatted(chosen.logStartOffset(), soundEnd - 1)
                        : "no record");
        out.printf(
                "  Lost: %s. The remains are kept beside the log, in files that end in .quarantine.%n",
                chosen.logEndOffset() > soundEnd
                        ? "offsets %d to %d".formatted(soundEnd, chosen.logEndOffset() - 1)
                        : "every record from offset %d on".formatted(soundEnd));
    }

    private static void printBeginning(Recovery recovery, PrintWriter out) {
        out.println("  The replicas on the brokers that answer are empty.");
        out.printf("  Re-created: on broker %d, empty, from offset 0.%n", recovery.survivor());
        out.println("  Lost: every record it ever had"
                + (recovery.untold().isEmpty()
                        ? "."
                        : ", also what %s may still have.".formatted(brokers(recovery.untold()))));
        if (recovery.topic().equals(TopicNames.CONSUMER_OFFSETS)) {
            out.println(
                    "  Some groups lose their committed offsets: their consumers restart according to auto.offset.reset.");
        }
        out.println();
    }

    /** What the operator must do after a recovery of the metadata. */
    static void printAfterMetadata(PrintWriter out) {
        out.println(
                "Start old brokers one at a time while this one runs: an old majority could elect a leader of its own.");
        out.println("Older settings may be back. Check each topic's retention, cleanup.policy, tiering and backup.");
        out.println(
                "Retention and compaction are paused until you run: flotilla cluster config unset log.cleanup.paused");
        out.flush();
    }

    /** How to go on from a dry run. */
    static void printAdvice(List<Recovery> needed, boolean all, Collection<Integer> historyOf, PrintWriter out) {
        SortedSet<Integer> silent = new TreeSet<>();
        SortedSet<Integer> emptied = new TreeSet<>();
        for (Recovery recovery : needed) {
            silent.addAll(recovery.untold());
            if (recovery.beginsAnew()) {
                emptied.addAll(recovery.survivors().keySet());
            }
        }
        out.println("Nothing was done. A recovery needs no change to any broker's files.");
        if (!silent.isEmpty()) {
            out.println("More records may be on " + brokers(silent)
                    + ". If you can bring those replicas back, do that instead.");
        }
        if (!emptied.isEmpty()) {
            out.println("If a disk that " + brokers(emptied) + " had before still works, start on that instead.");
        }
        if (all && needed.get(0).isMetadata() && !needed.get(0).beginsAnew()) {
            out.println(
                    "This list may be incomplete: a broker that restarted opens its partitions only once the metadata has a leader."
                            + " --all recovers those too, and they can lose records. To preview them first, recover "
                            + needed.get(0).name() + " alone, and repeat this command.");
        }
        String names = all ? "--all" : needed.stream().map(Recovery::name).collect(Collectors.joining(" "));
        String choice = needed.stream().anyMatch(Recovery::needsChoice)
                ? "BROKER"
                : historyOf.stream().map(String::valueOf).collect(Collectors.joining(","));
        out.println("Then: flotilla partition recover --unsafe --yes " + names
                + (choice.isEmpty() ? "" : " --history-of " + choice));
        out.flush();
    }

    private static String brokers(Collection<Integer> ids) {
        return (ids.size() == 1 ? "broker " : "brokers ")
                + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}

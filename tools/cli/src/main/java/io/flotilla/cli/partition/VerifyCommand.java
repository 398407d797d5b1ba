package io.flotilla.cli.partition;

import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.ReplicaComparison;
import io.flotilla.client.admin.ReplicaComparison.Finding;
import io.flotilla.client.admin.ReplicaComparison.Kind;
import io.flotilla.client.admin.ReplicaComparison.Result;
import io.flotilla.client.admin.ReplicaReports;
import io.flotilla.client.admin.ReplicaReports.Report;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla partition verify}: compares what the replicas of partitions hold. */
@Command(
        name = "verify",
        description = {
            "Compare what all replicas of a partition have committed, by checksums of what is on their disks.",
            "The brokers repair any corruption that this finds. Exit code 1: replicas differ, are corrupt, or do not"
                    + " answer."
        })
final class VerifyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(
            arity = "0..*",
            paramLabel = "TOPIC-N",
            description = "The partitions; __cluster_metadata-0 is the cluster's metadata.")
    private List<String> partitions = new ArrayList<>();

    @Option(names = "--all", description = "All partitions.")
    private boolean all;

    @Option(names = "--json", description = "Print JSON, for programs.")
    private boolean json;

    @Override
    public Integer call() {
        if (all != partitions.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "Name the partitions, or say --all.");
        }
        TreeSet<String> names = new TreeSet<>();
        new Usage(spec).partitions(partitions).forEach(partition -> names.add(partition.toString()));
        List<Result> results = new ArrayList<>();
        try (KafkaClient client = cluster.connect()) {
            ReplicaReports reports = new ReplicaReports(client);
            SortedMap<String, List<DescribeReplicasResponse.Replica>> known = byPartition(reports.askAll());
            for (String wanted : all ? known.keySet() : names) {
                if (!known.containsKey(wanted)) {
                    throw new CommandException("no broker that answers has a replica of " + wanted);
                }
            }
            try (ReplicaComparison comparison = new ReplicaComparison(client, reports.brokers())) {
                for (String wanted : all ? known.keySet() : names) {
                    List<DescribeReplicasResponse.Replica> seen = known.get(wanted);
                    DescribeReplicasResponse.Replica replica = seen.get(0);
                    Result result = compare(comparison, seen);
                    // The reports are from the start of the command, which can run for hours.
                    Optional<MetadataResponse.Topic> now = result.same() ? Optional.empty() : lookUp(client, replica);
                    if (all && now.isPresent() && wasDeleted(now.get(), replica)) {
                        spec.commandLine().getErr().println("warning: skipped " + wanted + ", whose topic was deleted");
                        continue;
                    }
                    if (now.isPresent() && missesOnlyMovedReplicas(result, now.get(), replica.partition())) {
                        SortedMap<Integer, Report> latest = reports.ask(replica.topic(), replica.partition());
                        result = compare(comparison, byPartition(latest).getOrDefault(wanted, seen));
                    }
                    results.add(result);
                    if (!json) {
                        print(result);
                    }
                }
            }
        }
        if (json) {
            out().println(Json.of(results.stream().map(VerifyCommand::json).toList()));
        }
        return results.stream().allMatch(Result::same) ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private static SortedMap<String, List<DescribeReplicasResponse.Replica>> byPartition(
            SortedMap<Integer, Report> reports) {
        SortedMap<String, List<DescribeReplicasResponse.Replica>> known = new TreeMap<>();
        for (Report report : reports.values()) {
            if (report instanceof Report.Answered answered) {
                for (DescribeReplicasResponse.Replica replica :
                        answered.response().replicas()) {
                    known.computeIfAbsent(replica.topic() + "-" + replica.partition(), name -> new ArrayList<>())
                            .add(replica);
                }
            }
        }
        return known;
    }

    /** Begins with the leader, or else with whoever has the most. */
    private static Result compare(ReplicaComparison comparison, List<DescribeReplicasResponse.Replica> seen) {
        DescribeReplicasResponse.Replica best = seen.stream()
                .max(Comparator.comparing(DescribeReplicasResponse.Replica::leading)
                        .thenComparingLong(DescribeReplicasResponse.Replica::commitIndex))
                .orElseThrow();
        TreeSet<Integer> others = new TreeSet<>(best.assigned());
        others.addAll(best.voters());
        others.addAll(best.learners());
        List<Integer> members = new ArrayList<>(others);
        if (others.contains(best.leaderId())) {
            members.remove((Integer) best.leaderId());
            members.add(0, best.leaderId());
        }
        return comparison.compare(best, members);
    }

    /** Returns the current metadata of the replica's topic, or nothing if no broker can tell. */
    private static Optional<MetadataResponse.Topic> lookUp(
            KafkaClient client, DescribeReplicasResponse.Replica replica) {
        if (replica.topic().equals(TopicNames.CLUSTER_METADATA)) {
            return Optional.empty();
        }
        try {
            return client.metadata(List.of(replica.topic()), false).topics().stream()
                    .findFirst();
        } catch (ClientException e) {
            return Optional.empty();
        }
    }

    /** Whether the metadata has dropped the replica's topic, or given its name to another. */
    private static boolean wasDeleted(MetadataResponse.Topic now, DescribeReplicasResponse.Replica replica) {
        return now.errorCode() == ErrorCode.NONE.code()
                ? !now.topicId().equals(replica.topicId())
                : now.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code();
    }

    /** Whether the comparison failed only on brokers that the partition has left. */
    private static boolean missesOnlyMovedReplicas(Result result, MetadataResponse.Topic now, int index) {
        return now.partitions().stream()
                .filter(partition -> partition.partitionIndex() == index)
                .anyMatch(partition -> result.findings().stream()
                        .filter(finding -> finding.kind() != Kind.NOT_COMPARED)
                        .allMatch(finding -> finding.kind() == Kind.UNREACHABLE
                                && !partition.replicaNodes().contains(finding.broker())));
    }

    private void print(Result result) {
        String replicas = "replicas on brokers " + result.replicas();
        if (result.same()) {
            out().printf(
                            "%s: %s are the same up to offset %d (%d bytes)%n",
                            result.partition(), replicas, result.endOffset(), result.bytes());
        } else {
            boolean different = result.findings().stream().anyMatch(finding -> finding.kind() == Kind.DIFFERENT);
            out().printf(
                            "%s: %s %s%n",
                            result.partition(), replicas, different ? "are NOT the same" : "could not all be compared");
        }
        for (Finding finding : result.findings()) {
            String where = finding.endOffset() < 0
                    ? ""
                    : ", offsets %d to %d".formatted(finding.firstOffset(), finding.endOffset() - 1);
            out().printf("  broker %d%s: %s: %s%n", finding.broker(), where, words(finding), finding.message());
        }
    }

    private static String words(Finding finding) {
        return finding.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static Map<String, Object> json(Result result) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("partition", result.partition());
        object.put("replicas", result.replicas());
        object.put("same", result.same());
        object.put("endOffset", result.endOffset());
        object.put("bytes", result.bytes());
        object.put(
                "findings", result.findings().stream().map(VerifyCommand::json).toList());
        return object;
    }

    private static Map<String, Object> json(Finding finding) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("broker", finding.broker());
        object.put("kind", words(finding));
        object.put("firstOffset", finding.firstOffset());
        object.put("endOffset", finding.endOffset());
        object.put("message", finding.message());
        return object;
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}

package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.admin.ClusterState.Broker;
import io.flotilla.client.admin.ClusterState.Partition;
import io.flotilla.client.admin.ClusterState.Presence;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import io.flotilla.wire.message.DescribeBalanceRequest;
import io.flotilla.wire.message.DescribeBrokerStatusResponse;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.Link;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeClusterResponse;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.DescribeMemoryResponse;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.ReplicaCodes;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Reads a {@link ClusterState} by asking every broker. It needs no metadata leader, and retries nothing. For one thread. */
@NullMarked
public final class ClusterInspector {
    private static final String METADATA_TOPIC = "__cluster_metadata";
    private static final String MIN_IN_SYNC = "min.insync.replicas";
    private static final byte TOPIC_RESOURCE = 2;
    private static final DescribeClusterRequest ALL_BROKERS =
            DescribeClusterRequest.builder().includeFencedBrokers(true).build();
    private static final MetadataRequest ALL_TOPICS = MetadataRequest.builder()
            .topics(null)
            .includeDeadLetters(true)
            .allowAutoTopicCreation(false)
            .build();

    private final KafkaClient client;
    private final boolean brief;
    private final SortedMap<Integer, DescribeClusterResponse.Broker> registered = new TreeMap<>();
    private final SortedMap<Integer, BrokerReport> answers = new TreeMap<>();
    private final SortedMap<Integer, ClientException> failures = new TreeMap<>();
    private final SortedMap<Integer, DescribeReplicasResponse> foreign = new TreeMap<>();
    private final List<String> unread = new ArrayList<>();

    private ClusterInspector(KafkaClient client, boolean brief) {
        this.client = client;
        this.brief = brief;
    }

    /** Reads the state. Throws {@link ClientException} if no broker describes the cluster, or the user may not describe it. */
    public static ClusterState inspect(KafkaClient client) {
        return new ClusterInspector(client, false).read();
    }

    /**
     * Like {@link #inspect} and with the same health, but brokers report only the replicas that need attention. That saves most of the
     * work in a large cluster.
     */
    public static ClusterState inspectBriefly(KafkaClient client) {
        return new ClusterInspector(client, true).read();
    }

    private ClusterState read() {
        survey(client.call(ALL_BROKERS));
        // A bootstrap broker that is cut off may have missed brokers that joined, moved or left.
        DescribeClusterResponse cluster = askNewest(ALL_BROKERS);
        survey(cluster);
        SortedMap<Integer, List<Link>> reported = new TreeMap<>();
        answers.forEach((id, report) -> reported.put(id, report.status.links()));
        Reachability links = new Reachability(reported);
        List<Broker> brokers = registered.values().stream()
                .map(broker -> broker(broker, links))
                .toList();
        List<Integer> running =
                brokers.stream().filter(Broker::alive).map(Broker::id).toList();
        Partition metadata = metadata(brokers, running);
        List<Partition> partitions =
                partitions(topics(), links.connectsAll(running) ? new LeaderViews(Map.of()) : leaderViews(), brokers);
        Optional<Broker> leader = brokers.stream()
                .filter(broker -> broker.id() == metadata.leader() && broker.presence() == Presence.ANSWERS)
                .findFirst();
        Optional<Balancing.Status> balance = leader.flatMap(this::balance);
        List<TopicRuleUse> topicRules = leader.map(this::topicRules).orElse(List.of());
        return new ClusterState(
                cluster.clusterId(),
                ClusterSplit.in(replicaReports()),
                brokers,
                links,
                metadata,
                partitions,
                balance,
                fromAll(report -> report.blockedQueues),
                fromAll(report -> report.keptJobs),
                fromAll(report -> report.groupLosses),
                fromAll(report -> report.memory.problems()),
                takeovers(),
                fromAll(report -> report.mirrors),
                fromAll(report -> report.tables),
                topicRules,
                List.copyOf(unread));
    }

    /** Adopts this list of brokers, and asks those that have not been asked at their address. */
    private void survey(DescribeClusterResponse cluster) {
        client.check(
                cluster.errorCode(), "describing the cluster", cluster.errorMessage(), Operation.DESCRIBE.onCluster());
        List<DescribeClusterResponse.Broker> unasked = cluster.brokers().stream()
                .filter(broker -> {
                    DescribeClusterResponse.Broker asked = registered.get(broker.brokerId());
                    return asked == null || !address(asked).equals(address(broker));
                })
                .toList();
        registered.clear();
        cluster.brokers().forEach(broker -> registered.put(broker.brokerId(), broker));
        BrokerSurvey<BrokerReport> survey =
                BrokerSurvey.of(client, unasked, probe -> new BrokerReport(client, probe, brief));
        unasked.forEach(broker -> foreign.remove(broker.brokerId()));
        answers.putAll(survey.answers());
        ClusterSplit.foreign(client, replicaReports()).forEach(report -> foreign.put(report.brokerId(), report));
        answers.keySet().removeAll(foreign.keySet());
        answers.keySet().retainAll(registered.keySet());
        failures.putAll(survey.failures());
        for (ClientException failure : failures.values()) {
            if (failure.isDenial() && answers.isEmpty()) {
                throw failure;
            }
        }
    }

    private List<DescribeReplicasResponse> replicaReports() {
        return Stream.concat(answers.values().stream().map(report -> report.replicas), foreign.values().stream())
                .toList();
    }

    /** Asks the broker with the newest metadata, or else the bootstrap broker. */
    private <R extends ApiMessage> R askNewest(ApiRequest<R> request) {
        List<DescribeClusterResponse.Broker> newest = answers.values().stream()
                .map(report -> report.replicas)
                .max(Comparator.comparingLong(DescribeReplicasResponse::metadataOffset))
                .map(report -> registered.get(report.brokerId()))
                .stream()
                .toList();
        return BrokerSurvey.of(client, newest, probe -> probe.ask(request)).answers().values().stream()
                .findFirst()
                .orElseGet(() -> client.call(request));
    }

    private List<MetadataResponse.Topic> topics() {
        MetadataResponse newest = askNewest(ALL_TOPICS);
        // The client explains a response without brokers.
        return (newest.brokers().isEmpty() ? client.metadata(null, false) : newest).topics();
    }

    private LeaderViews leaderViews() {
        BrokerSurvey<MetadataResponse> survey = BrokerSurvey.of(client, answering(), probe -> probe.ask(ALL_TOPICS));
        survey.failures()
                .forEach((id, failure) ->
                        unread.add("which partitions broker " + id + " leads: " + failure.getMessage()));
        return new LeaderViews(survey.answers());
    }

    private Broker broker(DescribeClusterResponse.Broker broker, Reachability links) {
        int id = broker.brokerId();
        BrokerReport report = answers.get(id);
        if (report != null) {
            unread.addAll(report.unread);
            return new Broker(
                    id,
                    address(broker),
                    Presence.ANSWERS,
                    report.status,
                    report.disks,
                    report.replicas.replicas(),
                    report.backupAlerts,
                    report.storeProblem);
        }
        return new Broker(
                id,
                address(broker),
                foreign.containsKey(id) ? Presence.FOREIGN : presenceWithoutReport(broker, links),
                DescribeBrokerStatusResponse.builder().build(),
                List.of(),
                List.of(),
                List.of(),
                null);
    }

    private Presence presenceWithoutReport(DescribeClusterResponse.Broker broker, Reachability links) {
        int id = broker.brokerId();
        ClientException failure = Objects.requireNonNull(failures.get(id));
        boolean witnessed =
                answers.isEmpty() ? !broker.isFenced() : !links.witnesses(id).isEmpty();
        Presence presence = failure.isRefused() ? Presence.DOWN : Presence.SILENT;
        if (witnessed || failure.isDenial() || failure.isAuthenticationFailure()) {
            presence = Presence.UNREACHABLE;
            unread.add("broker " + id + ", which is running: " + failure.getMessage());
        }
        return presence;
    }

    private static HostPort address(DescribeClusterResponse.Broker broker) {
        return new HostPort(broker.host(), broker.port());
    }

    private List<Takeover> takeovers() {
        SortedMap<Integer, DescribeMemoryResponse> reports = new TreeMap<>();
        answers.forEach((id, report) -> reports.put(id, report.memory));
        return Takeover.in(reports);
    }

    private <T> List<T> fromAll(Function<BrokerReport, List<T>> part) {
        return answers.values().stream().map(part).flatMap(List::stream).toList();
    }

    /** Metadata responses leave this group out, so its members' own reports stand in for the in-sync set. */
    private Partition metadata(List<Broker> brokers, List<Integer> running) {
        SortedMap<Integer, Replica> reports = new TreeMap<>();
        brokers.forEach(broker -> broker.replicas().stream()
                .filter(replica -> replica.topic().equals(METADATA_TOPIC) && replica.state() == ReplicaCodes.OPEN)
                .forEach(replica -> reports.put(broker.id(), replica)));
        List<Integer> unreachable =
                running.stream().filter(id -> !answers.containsKey(id)).toList();
        Predicate<Replica> showsLeader = report -> report.leading() || unreachable.contains(report.leaderId());
        Optional<Replica> newest = reports.values().stream()
                .max(Comparator.comparing(showsLeader::test).thenComparingInt(Replica::term));
        int leader = newest.filter(showsLeader).map(Replica::leaderId).orElse(ClusterState.NO_LEADER);
        List<Integer> voters = newest.map(Replica::voters).orElse(List.of());
        List<Integer> inSync = voters.stream()
                .filter(voter -> {
                    Replica report = reports.get(voter);
                    return report == null
                            ? unreachable.contains(voter)
                            : !report.forgetful() && report.leaderId() == leader;
                })
                .toList();
        return new Partition(METADATA_TOPIC + "-0", leader, voters, inSync, List.of(), List.of(), 1);
    }

    private List<Partition> partitions(List<MetadataResponse.Topic> topics, LeaderViews views, List<Broker> brokers) {
        Map<String, Replica> reports = new HashMap<>();
        brokers.stream()
                .flatMap(broker -> broker.replicas().stream())
                .filter(replica ->
                        !replica.assigned().isEmpty() && !replica.topic().equals(METADATA_TOPIC))
                .forEach(replica -> reports.putIfAbsent(replica.topic() + "-" + replica.partition(), replica));
        Map<String, Integer> minInSync = minInSync(topics);
        List<Partition> partitions = new ArrayList<>();
        for (MetadataResponse.Topic topic : topics) {
            for (MetadataResponse.Partition partition : topic.partitions()) {
                String name = topic.name() + "-" + partition.partitionIndex();
                Replica report = reports.remove(name);
                List<Integer> adding = report == null ? List.of() : report.adding();
                MetadataResponse.Partition view = views.of(topic, partition);
                partitions.add(new Partition(
                        name,
                        view.leaderId(),
                        partition.replicaNodes(),
                        view.isrNodes(),
                        adding,
                        report == null ? List.of() : report.removing(),
                        Math.min(
                                minInSync.getOrDefault(topic.name(), 1),
                                partition.replicaNodes().size() - adding.size())));
            }
        }
        int unlisted = Math.max(reports.size(), brief ? unlisted(brokers, partitions) : 0);
        if (unlisted > 0) {
            unread.add((brief ? "at least " : "") + Amounts.count(unlisted, "partition")
                    + ": they were just created, moved or deleted, or the user may not describe them");
        }
        return List.copyOf(partitions);
    }

    /** Returns the most replicas that one broker has beyond those of the listed partitions. A brief report does not name them. */
    private int unlisted(List<Broker> brokers, List<Partition> partitions) {
        Map<Integer, Integer> surplus = new HashMap<>();
        answers.forEach((id, report) -> surplus.put(id, report.replicas.omitted()));
        brokers.forEach(broker -> broker.replicas().stream()
                .filter(replica -> !replica.topic().equals(METADATA_TOPIC))
                .forEach(replica -> surplus.merge(broker.id(), 1, Integer::sum)));
        partitions.forEach(partition -> partition.replicas().forEach(id -> surplus.merge(id, -1, Integer::sum)));
        return surplus.values().stream().reduce(0, Math::max);
    }

    private Map<String, Integer> minInSync(List<MetadataResponse.Topic> topics) {
        Map<String, Integer> byTopic = new HashMap<>();
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .resources(topics.stream()
                        .map(topic ->
                                new DescribeConfigsRequest.Resource(TOPIC_RESOURCE, topic.name(), List.of(MIN_IN_SYNC)))
                        .toList())
                .build();
        try {
            for (DescribeConfigsResponse.Resource topic : askNewest(request).results()) {
                if (topic.errorCode() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                    client.check(
                            topic.errorCode(),
                            "topic " + topic.resourceName(),
                            topic.errorMessage(),
                            Operation.DESCRIBE_CONFIGS.onTopic(topic.resourceName()));
                }
                topic.configs().forEach(config -> byTopic.put(topic.resourceName(), Integer.valueOf(config.value())));
            }
        } catch (ClientException e) {
            unread.add(MIN_IN_SYNC + ": " + e.getMessage());
        }
        return byTopic;
    }

    /** The finding is only advice, so a leader that changes meanwhile does not make the check incomplete. */
    private List<TopicRuleUse> topicRules(Broker leader) {
        var rules = BrokerSurvey.of(
                client,
                List.of(Objects.requireNonNull(registered.get(leader.id()))),
                probe -> TopicRuleUse.rules(client, probe));
        return TopicRuleUse.measure(
                rules.answers().getOrDefault(leader.id(), List.of()),
                request -> BrokerSurvey.of(client, answering(), probe -> probe.ask(request))
                        .answers()
                        .values());
    }

    private List<DescribeClusterResponse.Broker> answering() {
        return registered.values().stream()
                .filter(broker -> answers.containsKey(broker.brokerId()))
                .toList();
    }

    private Optional<Balancing.Status> balance(Broker leader) {
        // An older release does not answer. The rest is still enough to guide its rolling upgrade.
        var request = DescribeBalanceRequest.builder().build();
        BrokerSurvey<Balancing.Status> survey = BrokerSurvey.of(
                client,
                List.of(Objects.requireNonNull(registered.get(leader.id()))),
                probe -> new Balancing(client).status(probe.ask(request)));
        return survey.answers().values().stream().findFirst();
    }
}

package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerConnection;
import io.flotilla.client.connection.BrokerProbe;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeClusterResponse;
import io.flotilla.wire.message.DescribeReplicasRequest;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.ReplicaCodes;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** What every broker of the cluster, dead ones included, has to say about replicas. */
public final class ReplicaReports {
    private final KafkaClient client;

    public ReplicaReports(KafkaClient client) {
        this.client = client;
    }

    /** What became of asking one broker. */
    public sealed interface Report {
        /** It answered. */
        record Answered(DescribeReplicasResponse response) implements Report {}

        /** It did not, or not in a way that is understood. {@code refused} means that no broker of this cluster listens at its address. */
        record Unreachable(String why, boolean refused) implements Report {}
    }

    /** Asks all brokers about one partition. */
    public SortedMap<Integer, Report> ask(String topic, int partition) {
        return ask(List.of(new DescribeReplicasRequest.Topic(topic, List.of(partition))))
                .reports();
    }

    /** Asks all brokers about all replicas they have. */
    public SortedMap<Integer, Report> askAll() {
        return surveyAll().reports();
    }

    /** The reports by broker id. A broker that has joined another cluster counts as down. */
    public record Survey(SortedMap<Integer, Report> reports, Optional<ClusterSplit> split) {}

    /** Like {@link #askAll}, and also tells whether the cluster has split. */
    public Survey surveyAll() {
        return ask(null);
    }

    private Survey ask(List<DescribeReplicasRequest.Topic> topics) {
        DescribeReplicasRequest request = new DescribeReplicasRequest(topics, false);
        SortedMap<Integer, Report> reports = new TreeMap<>();
        BrokerSurvey<DescribeReplicasResponse> survey =
                BrokerSurvey.of(client, registered(), probe -> describe(client, probe, request));
        survey.answers().forEach((id, response) -> reports.put(id, new Report.Answered(response)));
        for (DescribeReplicasResponse foreign :
                ClusterSplit.foreign(client, survey.answers().values())) {
            reports.put(
                    foreign.brokerId(),
                    new Report.Unreachable("the broker at its address belongs to another cluster", true));
        }
        survey.failures().forEach((id, failure) -> {
            if (failure.isDenial()) {
                // The broker is there: reporting it as unreachable would suggest a recovery.
                throw failure;
            }
            reports.put(id, new Report.Unreachable(failure.getMessage(), failure.isRefused()));
        });
        return new Survey(reports, ClusterSplit.in(survey.answers().values()));
    }

    /** The address of every registered broker, alive or not. */
    public SortedMap<Integer, HostPort> brokers() {
        SortedMap<Integer, HostPort> brokers = new TreeMap<>();
        registered().forEach(broker -> brokers.put(broker.brokerId(), new HostPort(broker.host(), broker.port())));
        return brokers;
    }

    private List<DescribeClusterResponse.Broker> registered() {
        DescribeClusterRequest request = DescribeClusterRequest.builder()
                .endpointType((byte) 1)
                .includeFencedBrokers(true)
                .build();
        DescribeClusterResponse response = client.call(request, DescribeClusterResponse.class);
        client.check(
                response.errorCode(),
                "asking for the brokers",
                response.errorMessage(),
                Operation.DESCRIBE.onCluster());
        return response.brokers();
    }

    /**
     * Makes a broker's replica the only voter of its group, unsafely.
     *
     * @param seen the replica as it was when somebody decided this; refused if it has changed since
     * @param highestTerm among the group's replicas
     * @return the term in which it leads now, and the end of what it serves
     */
    public ForceReplicaResponse force(int broker, DescribeReplicasResponse.Replica seen, int highestTerm) {
        return force(broker, seen, seen.term(), highestTerm);
    }

    /** Lets a broker set its replica aside if that diverges from the leader's log. */
    public void yieldToLeader(int broker, DescribeReplicasResponse.Replica seen) {
        force(broker, seen, ReplicaCodes.YIELD_TERM, 0);
    }

    private ForceReplicaResponse force(int broker, DescribeReplicasResponse.Replica seen, int term, int highestTerm) {
        ForceReplicaRequest request = ForceReplicaRequest.builder()
                .topicId(seen.topicId())
                .partition(seen.partition())
                .term(term)
                .lastIndex(seen.lastIndex())
                .highestTerm(highestTerm)
                .build();
        HostPort address = brokers().get(broker);
        if (address == null) {
            throw ClientException.network("broker " + broker + " is not known");
        }
        try (BrokerConnection connection = client.open(address, client.timeoutMs())) {
            ForceReplicaResponse response = connection.call(request, client.timeoutMs());
            client.check(
                    response.errorCode(),
                    "recovering %s-%d on broker %d".formatted(seen.topic(), seen.partition(), broker),
                    response.errorMessage(),
                    Operation.ALTER.onCluster());
            return response;
        }
    }

    static DescribeReplicasResponse describe(KafkaClient client, BrokerProbe probe, DescribeReplicasRequest request) {
        DescribeReplicasResponse response = probe.ask(request);
        client.check(
                response.errorCode(),
                "describing the replicas of broker " + probe.id(),
                null,
                Operation.DESCRIBE.onCluster());
        if (response.brokerId() != probe.id()) {
            throw ClientException.network("broker " + response.brokerId() + " answers at " + probe.address());
        }
        return response;
    }
}

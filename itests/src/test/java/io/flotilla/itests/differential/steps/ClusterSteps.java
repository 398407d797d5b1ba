package io.flotilla.itests.differential.steps;

import static io.flotilla.itests.differential.client.StepKind.reading;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.itests.differential.client.Client;
import io.flotilla.itests.differential.client.Dice;
import io.flotilla.itests.differential.client.Endpoint;
import io.flotilla.itests.differential.client.Family;
import io.flotilla.itests.differential.client.StepKind;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Asks about the cluster, and for changes of it that are refused or change nothing. */
public final class ClusterSteps implements Family {
    static final StepKind API_VERSIONS = reading("API versions", 3, ClusterSteps::apiVersions);

    private static final int TIMEOUT_MS = TopicSteps.TIMEOUT_MS;

    @Override
    public String name() {
        return "cluster";
    }

    @Override
    public List<StepKind> kinds() {
        return List.of(
                API_VERSIONS,
                reading("describe the cluster", 2, ClusterSteps::describeCluster),
                reading("describe the quorum", 2, ClusterSteps::describeQuorum),
                reading("update features", 3, ClusterSteps::updateFeatures),
                reading(
                        "unregister a broker",
                        1,
                        client -> client.anyUser()
                                .send(new UnregisterBrokerRequestData()
                                        .setBrokerId(client.dice().oneOf(2, -1)))),
                reading("add a voter", 2, ClusterSteps::addVoter),
                reading("remove a voter", 1, ClusterSteps::removeVoter),
                reading("elect leaders", 3, ClusterSteps::electLeaders),
                reading("reassign", 3, ClusterSteps::reassign),
                reading("list reassignments", 1, ClusterSteps::listReassignments),
                reading("describe log directories", 3, ClusterSteps::describeLogDirs),
                reading("move to a log directory", 2, ClusterSteps::alterLogDirs),
                AclSteps.GRANT);
    }

    /** Replaces the values of these fields, at any depth. */
    private static Consumer<JsonNode> without(String... fields) {
        return json -> Stream.of(fields)
                .forEach(field ->
                        json.findParents(field).forEach(parent -> ((ObjectNode) parent).put(field, "<left out>")));
    }

    private static String clusterId(Client client) {
        return client.dice().mostly(Endpoint.CLUSTER_ID, "another", null);
    }

    private static void apiVersions(Client client) {
        Dice dice = client.dice();
        var request = new ApiVersionsRequestData()
                .setClientSoftwareName(dice.mostly("test-client.1", "", "-a", "a b"))
                .setClientSoftwareVersion(dice.mostly("1.0", "", "1.", "é"));
        if (dice.chance(50)) {
            request.setClusterId(clusterId(client)).setNodeId(dice.mostly(Endpoint.NODE_ID, 2, -1, -2));
        }
        client.anyUser().send(request);
    }

    private static void describeCluster(Client client) {
        Dice dice = client.dice();
        int version = client.version(ApiKeys.DESCRIBE_CLUSTER);
        client.anyUser()
                .send(new DescribeClusterRequestData()
                        .setIncludeClusterAuthorizedOperations(dice.chance(50))
                        .setEndpointType(
                                version >= 1 ? dice.oneOf(1, 1, 1, 2, 0, 3).byteValue() : 1)
                        .setIncludeFencedBrokers(version >= 2 && dice.chance(50)));
    }

    private static void describeQuorum(Client client) {
        Dice dice = client.dice();
        var request = new DescribeQuorumRequestData()
                .setTopics(dice.some(() -> new DescribeQuorumRequestData.TopicData()
                        .setTopicName(dice.mostly("__cluster_metadata", client.name("a")))
                        .setPartitions(dice.some(() -> new DescribeQuorumRequestData.PartitionData()
                                .setPartitionIndex(dice.mostly(0, 1, -1))))));
        client.anyUser()
                .start(request, client.version(ApiKeys.DESCRIBE_QUORUM))
                .masking(without("leaderEpoch", "highWatermark", "logEndOffset", "listeners"));
    }

    private static void updateFeatures(Client client) {
        Dice dice = client.dice();
        boolean validates = client.version(ApiKeys.UPDATE_FEATURES) >= 1;
        var request = new UpdateFeaturesRequestData().setValidateOnly(validates);
        request.featureUpdates().addAll(dice.some(() -> {
            var update = new UpdateFeaturesRequestData.FeatureUpdateKey()
                    .setFeature(dice.mostly(
                            dice.oneOf("group.version", "transaction.version", "share.version", "streams.version"),
                            "no.such.version",
                            ""))
                    .setMaxVersionLevel(dice.oneOf(0, 1, 1, 2, 2, 99, -1).shortValue());
            // Version 0 cannot validate, so it never permits a downgrade.
            byte type = validates ? dice.mostly(1, 2, 3, 0, 4).byteValue() : 1;
            client.condition(type == 2 || type == 3, "a downgrade");
            return update.setUpgradeType(type);
        }));
        client.conditionOnRepeats(
                request.featureUpdates().stream()
                        .map(update -> update.feature())
                        .toList(),
                "a feature twice");
        client.anyUser().send(request);
    }

    /** Names only the present voter or no valid one, so that Kafka never tries to reach a new one. */
    private static void addVoter(Client client) {
        Dice dice = client.dice();
        var request = new AddRaftVoterRequestData()
                .setClusterId(clusterId(client))
                .setTimeoutMs(TIMEOUT_MS)
                .setVoterId(dice.mostly(Endpoint.NODE_ID, -1))
                .setVoterDirectoryId(Topics.UNKNOWN_ID);
        request.listeners()
                .add(new AddRaftVoterRequestData.Listener()
                        .setName("CONTROLLER")
                        .setHost("127.0.0.1")
                        .setPort(client.port()));
        client.anyUser()
                .sendWithRetries(
                        request,
                        AddRaftVoterResponseData.class,
                        answer -> isElecting(answer.errorCode()) || isNewLeader(answer.errorMessage()));
    }

    private static void removeVoter(Client client) {
        client.anyUser();
        var request = new RemoveRaftVoterRequestData()
                .setClusterId(clusterId(client))
                .setVoterId(client.dice().oneOf(Endpoint.NODE_ID, 2, -1))
                .setVoterDirectoryId(Topics.UNKNOWN_ID);
        client.sendWithRetries(
                request,
                RemoveRaftVoterResponseData.class,
                answer -> isElecting(answer.errorCode()) || isNewLeader(answer.errorMessage()));
    }

    /** Kafka's controller resigns after an unknown operation on a setting, which any sequence may have just sent. */
    private static boolean isElecting(short errorCode) {
        return errorCode == Errors.NOT_LEADER_OR_FOLLOWER.code();
    }

    /** After that election, it changes no voter until its first commit. */
    private static boolean isNewLeader(String errorMessage) {
        return errorMessage != null && errorMessage.contains("establish HWM");
    }

    private static void electLeaders(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var request = new ElectLeadersRequestData()
                .setElectionType(
                        client.version(ApiKeys.ELECT_LEADERS) >= 1
                                ? dice.mostly(dice.between(0, 1), 2).byteValue()
                                : 0);
        client.condition(request.electionType() > 1, "an unknown election type");
        request.topicPartitions()
                .addAll(dice.some(() -> new ElectLeadersRequestData.TopicPartitions()
                        .setTopic(topics.usual())
                        .setPartitions(dice.some(topics::partition))));
        client.anyUser().send(dice.chance(10) ? request.setTopicPartitions(null) : request);
    }

    private static void reassign(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var request = new AlterPartitionReassignmentsRequestData()
                .setAllowReplicationFactorChange(
                        client.version(ApiKeys.ALTER_PARTITION_REASSIGNMENTS) < 1 || dice.chance(50))
                .setTopics(dice.some(() -> new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                        .setName(topics.usual())
                        .setPartitions(
                                dice.some(() -> new AlterPartitionReassignmentsRequestData.ReassignablePartition()
                                        .setPartitionIndex(topics.partition())
                                        .setReplicas(dice.chance(25) ? null : TopicSteps.replicas(dice))))));
        client.conditionOnRepeats(
                request.topics().stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .map(partition -> topic.name() + " " + partition.partitionIndex()))
                        .toList(),
                "a partition twice");
        client.condition(request.topics().isEmpty(), "no topics");
        client.anyUser().send(request);
    }

    private static void listReassignments(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var asked = dice.some(() -> new ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics()
                .setName(topics.usual())
                .setPartitionIndexes(dice.some(topics::partition)));
        client.anyUser().send(new ListPartitionReassignmentsRequestData().setTopics(dice.chance(30) ? null : asked));
    }

    private static void describeLogDirs(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        var request = new DescribeLogDirsRequestData();
        request.topics()
                .addAll(dice.some(() -> new DescribeLogDirsRequestData.DescribableLogDirTopic()
                        .setTopic(topics.usual())
                        .setPartitions(dice.some(topics::partition))));
        client.anyUser()
                .start(dice.chance(10) ? request.setTopics(null) : request, client.version(ApiKeys.DESCRIBE_LOG_DIRS))
                .masking(without("logDir", "totalBytes", "usableBytes", "partitionSize"));
    }

    private static void alterLogDirs(Client client) {
        Dice dice = client.dice();
        Topics topics = Topics.of(client);
        String own = client.quietly(new DescribeLogDirsRequestData(), DescribeLogDirsResponseData.class)
                .results()
                .get(0)
                .logDir();
        var request = new AlterReplicaLogDirsRequestData();
        request.dirs().addAll(dice.some(() -> {
            var directory = new AlterReplicaLogDirsRequestData.AlterReplicaLogDir()
                    .setPath(dice.oneOf(own, own, own + "-unknown", "relative", ""));
            directory
                    .topics()
                    .addAll(dice.some(() -> new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                            .setName(topics.usual())
                            .setPartitions(dice.some(topics::partition))));
            return directory;
        }));
        client.anyUser().send(request);
    }
}

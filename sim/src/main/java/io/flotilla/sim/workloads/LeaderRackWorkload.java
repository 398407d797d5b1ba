package io.flotilla.sim.workloads;

import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An operator who keeps changing the leader preference of topics and of the cluster. After healing, the metadata and every
 * partition that is not pinned must be led in the best rack in which they have a replica.
 */
@NullMarked
public final class LeaderRackWorkload implements Workload {
    /** The prefix of the racks' names. */
    public static final String RACK = "rack";

    private static final int TIMEOUT_MS = 4_000;
    private static final int MAX_PAUSE_MS = 6_000;
    private static final int POLL_MS = 300;
    private static final String OWN = "leaders.preference";
    private static final String DEFAULT = "default.leaders.preference";

    /** The first is no preference, and the last names a rack without brokers. */
    private static final List<String> VALUES = List.of(
            "none", "racks:rack1", "racks:rack2,rack3", "ordered_racks:rack3,rack1", "ordered_racks:nowhere,rack2");

    private final SimClient client;
    private final SimCluster cluster;
    private final List<String> topics;
    private final RandomGenerator random;
    private boolean concluding;
    private @Nullable String unfinished = "the leaders' racks have not been checked";

    public LeaderRackWorkload(SimClient client, SimCluster cluster, List<String> topics) {
        this.client = client;
        this.cluster = cluster;
        this.topics = topics;
        this.random = client.world().newRandom();
    }

    @Override
    public void start() {
        client.after(0, this::change);
    }

    /** The last change gives the cluster a preference, so that every run has something to check. */
    private void change() {
        boolean last = concluding;
        String value = VALUES.get(random.nextInt(last ? 1 : 0, VALUES.size()));
        IncrementalAlterConfigsRequest request = last || random.nextInt(3) == 0
                ? ConfigRequests.allBrokers(Map.of(DEFAULT, value))
                : ConfigRequests.topic(topics.get(random.nextInt(topics.size())), Map.of(OWN, value));
        client.call(
                1 + random.nextInt(cluster.size()),
                request,
                IncrementalAlterConfigsResponse.class,
                TIMEOUT_MS,
                response -> {
                    boolean done =
                            response != null && response.responses().get(0).errorCode() == ErrorCode.NONE.code();
                    client.after(
                            last ? POLL_MS : random.nextInt(MAX_PAUSE_MS), last && done ? this::check : this::change);
                });
    }

    @Override
    public void conclude() {
        concluding = true;
    }

    private void check() {
        unfinished = null;
        for (SimBroker broker : cluster.running()) {
            MetadataImage image = broker.broker().image();
            for (Replica replica : broker.broker().replicas().all()) {
                if (replica.isLeading() && !isWellLed(image, replica, broker.id())) {
                    unfinished = "broker %d leads %s, which has a replica in a better rack"
                            .formatted(broker.id(), replica.name());
                }
            }
        }
        client.after(POLL_MS, this::check);
    }

    private static boolean isWellLed(MetadataImage image, Replica replica, int leader) {
        String byDefault = image.clusterConfigs().getOrDefault(DEFAULT, "none");
        if (replica.id().equals(PartitionId.METADATA)) {
            return isBest(image, byDefault, leader, image.metadataVoters());
        }
        TopicInfo topic = image.topic(replica.id().topicId());
        int partition = replica.id().partition();
        if (topic == null || !topic.hasPartition(partition) || image.balance().isPinned(topic.id(), partition)) {
            return true;
        }
        String preference = topic.configs().getOrDefault(OWN, byDefault);
        return isBest(
                image, preference, leader, topic.assignments().get(partition).target());
    }

    private static boolean isBest(MetadataImage image, String preference, int leader, List<Integer> replicas) {
        int rank = rank(preference, image.brokers().get(leader));
        return replicas.stream()
                .allMatch(other -> rank(preference, image.brokers().get(other)) >= rank);
    }

    /** Does not use the brokers' code, which is under test. */
    private static int rank(String preference, @Nullable BrokerInfo broker) {
        int position = broker == null ? -1 : preference.indexOf(broker.rack());
        if (position < 0) {
            return Integer.MAX_VALUE;
        }
        return preference.startsWith("ordered") ? position : 0;
    }

    @Override
    public @Nullable String unfinished() {
        return unfinished;
    }
}

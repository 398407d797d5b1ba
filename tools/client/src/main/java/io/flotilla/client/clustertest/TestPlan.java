package io.flotilla.client.clustertest;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What a run does.
 *
 * @param name the group, the transactional id, and the start of the topics' names
 * @param rate records per second, over all partitions
 * @param partitions of each topic
 * @param settings of the topics
 * @param minOutage a client that waits this long has an outage
 * @param patience how long the run waits without progress, at its start and its end
 * @param keep whether the topics and the group stay after a run without violations
 */
public record TestPlan(
        String name,
        Duration length,
        int rate,
        int partitions,
        int replicationFactor,
        Map<String, String> settings,
        Duration minOutage,
        Duration patience,
        boolean keep) {
    String idempotentTopic() {
        return name + "-idempotent";
    }

    String transactionalTopic() {
        return name + "-transactional";
    }

    public List<String> topics() {
        return List.of(idempotentTopic(), transactionalTopic());
    }

    double ratePerPartition() {
        return rate / (2.0 * partitions);
    }
}

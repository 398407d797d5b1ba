package io.flotilla.broker.controller;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.log.model.LogId;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterTopicRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes topics into metadata that begins anew, after its only log was lost, from the logs on the disks of the broker that had it. They keep
 * their ids and all they hold. What was set on them is lost, so they are told to delete nothing.
 */
final class TopicsOnDisk {
    private static final Logger LOG = LoggerFactory.getLogger(TopicsOnDisk.class);

    private static final Map<String, String> KEEPING_ALL =
            Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");

    private final TopicDefaults defaults;
    private final int broker;

    /** @param broker which has the logs */
    TopicsOnDisk(TopicDefaults defaults, int broker) {
        this.defaults = defaults;
        this.broker = broker;
    }

    /** What makes the topics of these logs. Where logs of two topics have the same name, one of the topics stays unknown. */
    List<MachineRecord> records(Collection<LogId> logs) {
        TreeMap<String, LogId> last = new TreeMap<>();
        for (LogId log : logs) {
            if (!log.topic().equals(TopicNames.CLUSTER_METADATA)) {
                last.merge(log.topic(), log, TopicsOnDisk::later);
            }
        }
        List<MachineRecord> records = new ArrayList<>();
        last.values().forEach(log -> add(log, records));
        LOG.warn(
                "Re-created the cluster metadata from the topics whose logs are here: {}. Their configuration is lost, so"
                        + " they delete nothing until their cleanup.policy, retention.ms and retention.bytes are set again",
                last.keySet());
        return records;
    }

    private static LogId later(LogId one, LogId other) {
        return one.topicId().equals(other.topicId()) && other.partition() > one.partition() ? other : one;
    }

    private void add(LogId last, List<MachineRecord> records) {
        String name = last.topic();
        Map<String, String> own = defaults.configs(name);
        // Groups are spread over as many partitions of their topic as there were, also where the last ones are on a
        // disk that is away.
        int partitions = Math.max(last.partition() + 1, own.isEmpty() ? 1 : defaults.partitions(name));
        records.add(RecordType.encode(new ClusterTopicRecord(
                name,
                last.topicId(),
                Collections.nCopies(partitions, new ClusterTopicRecord.Partition(List.of(broker))))));
        new TreeMap<>(own.isEmpty() ? KEEPING_ALL : own)
                .forEach((key, value) -> records.add(
                        RecordType.encode(new ClusterConfigRecord(ConfigResource.TOPIC, name, key, value))));
    }
}

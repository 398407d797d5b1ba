package io.flotilla.client.restore;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.ReplicaReports;
import io.flotilla.client.connection.ClusterRights;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.message.DescribeTopicSizesRequest;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Waits until restored partitions have leaders, for as long as their replicas report progress with their downloads. */
record LeaderWait(KafkaClient client, Progress progress) {
    private static final long POLL_MS = 200;
    private static final int POLLS_PER_REPORT = 5;

    /** Returns a problem for each partition that is left without a leader. */
    List<String> await(List<String> topics) {
        Map<TopicPartition, List<String>> waiting = Map.of();
        long changedNanos = System.nanoTime();
        for (int poll = 1;
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - changedNanos) < client.timeoutMs()
                        || waiting.isEmpty();
                poll++) {
            List<MetadataResponse.Topic> found =
                    client.retrying(() -> client.metadata(topics, false)).topics();
            SortedMap<TopicPartition, List<String>> now = new TreeMap<>();
            found.forEach(topic -> topic.partitions().stream()
                    .filter(partition -> partition.leaderId() < 0)
                    .forEach(partition ->
                            now.put(new TopicPartition(topic.name(), partition.partitionIndex()), new ArrayList<>())));
            if (now.isEmpty()) {
                return List.of();
            }
            if (poll % POLLS_PER_REPORT == 0) {
                if (client.retrying(() -> ClusterRights.mayDescribe(client))) {
                    addReasons(now);
                } else {
                    addDownloads(now, found);
                }
                changedNanos = now.equals(waiting) ? changedNanos : System.nanoTime();
                waiting = now;
                int all = found.stream()
                        .mapToInt(topic -> topic.partitions().size())
                        .sum();
                progress.show(
                        1 - (double) now.size() / all,
                        "waiting for " + Amounts.count(now.size(), "partition") + "; "
                                + describe(now.entrySet().iterator().next()));
            }
            KafkaClient.pause(POLL_MS);
        }
        return waiting.entrySet().stream().map(LeaderWait::describe).toList();
    }

    /** For a user who may not describe the cluster. */
    private void addDownloads(Map<TopicPartition, List<String>> leaderless, List<MetadataResponse.Topic> topics) {
        TopicDirectory directory = new TopicDirectory(topics);
        var request = new DescribeTopicSizesRequest(
                topics.stream().map(MetadataResponse.Topic::topicId).toList());
        client.brokers().askAll(probe -> probe.ask(request)).answers().values().stream()
                .flatMap(answer -> answer.downloads().stream())
                .forEach(download -> {
                    List<String> reasons = leaderless.get(
                            new TopicPartition(directory.name("", download.topicId()), download.partition()));
                    if (reasons != null) {
                        reasons.add(download.progress());
                    }
                });
    }

    private void addReasons(Map<TopicPartition, List<String>> leaderless) {
        for (ReplicaReports.Report report :
                client.retrying(new ReplicaReports(client)::askAll).values()) {
            if (report instanceof ReplicaReports.Report.Answered answered) {
                for (var replica : answered.response().replicas()) {
                    List<String> reasons = leaderless.get(new TopicPartition(replica.topic(), replica.partition()));
                    if (reasons != null && replica.problem() != null) {
                        reasons.add(replica.problem());
                    }
                }
            }
        }
    }

    private static String describe(Map.Entry<TopicPartition, List<String>> partition) {
        return partition.getKey() + " has no leader yet"
                + (partition.getValue().isEmpty()
                        ? ""
                        : ": " + partition.getValue().get(0));
    }
}

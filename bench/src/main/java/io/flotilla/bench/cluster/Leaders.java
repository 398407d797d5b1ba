package io.flotilla.bench.cluster;

import io.flotilla.cli.options.CommandException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.NullMarked;

/** Waits for the leaders of a topic's partitions. All methods block, and throw {@link CommandException} after five minutes. */
@NullMarked
public final class Leaders {
    private static final int TIMEOUT_SECONDS = 300;
    private static final int POLL_MS = 50;

    private final Admin admin;

    Leaders(Admin admin) {
        this.admin = admin;
    }

    /** Waits until the cluster's metadata names a leader for every partition. */
    public void await(String topic) {
        awaitOtherThan(Node.noNode().id(), topic);
    }

    /** Waits until the cluster's metadata names another leader than this broker for every partition. */
    public void awaitOtherThan(int broker, String topic) {
        awaitAll(
                topic,
                "have no leader",
                partition -> partition.leader() != null
                        && !partition.leader().isEmpty()
                        && partition.leader().id() != broker);
    }

    /** Waits until every partition's first replica leads it, so that each broker has its share and no leader is about to move. */
    public void awaitPreferred(String topic) {
        awaitAll(
                topic,
                "lack their preferred leader",
                partition -> partition.leader() != null
                        && partition.leader().id()
                                == partition.replicas().get(0).id());
    }

    void awaitInSync(String topic) {
        awaitAll(
                topic,
                "have a replica out of sync",
                partition -> partition.isr().size() == partition.replicas().size());
    }

    private void awaitAll(String topic, String problem, Predicate<TopicPartitionInfo> condition) {
        poll(
                "some partitions of " + topic + " " + problem,
                () -> admin.describeTopics(List.of(topic))
                        .allTopicNames()
                        .thenApply(topics -> topics.values().stream()
                                .flatMap(description -> description.partitions().stream())
                                .allMatch(condition)));
    }

    /** Waits until every partition's leader answers with its offsets. Kafka names a leader before that broker has created the log. */
    public void awaitServing(String topic, int partitions) {
        awaitServing(List.of(topic), partitions);
    }

    /** The same for several topics with so many partitions each, in one request per broker. */
    public void awaitServing(List<String> topics, int partitions) {
        Map<TopicPartition, OffsetSpec> all = topics.stream()
                .flatMap(topic -> IntStream.range(0, partitions).mapToObj(index -> new TopicPartition(topic, index)))
                .collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest()));
        poll(
                "some partitions of " + topics.get(0) + (topics.size() > 1 ? " or later topics" : "") + " do not serve",
                () -> admin.listOffsets(all).all().thenApply(offsets -> true));
    }

    private interface Check {
        KafkaFuture<Boolean> start();
    }

    private static void poll(String problem, Check check) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        try {
            while (!passes(check)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new CommandException("after " + TIMEOUT_SECONDS + " s, " + problem);
                }
                Thread.sleep(POLL_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException("interrupted");
        }
    }

    private static boolean passes(Check check) throws InterruptedException {
        try {
            return check.start().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }
}

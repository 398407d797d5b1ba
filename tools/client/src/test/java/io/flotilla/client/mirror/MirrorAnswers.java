package io.flotilla.client.mirror;

import io.flotilla.wire.message.DescribeMirrorsResponse.Link;
import io.flotilla.wire.message.DescribeMirrorsResponse.Partition;
import io.flotilla.wire.message.DescribeMirrorsResponse.Topic;
import java.util.List;
import java.util.stream.Stream;

/** Builds the parts of a broker's answer about the link "old" and its topic "orders". */
public final class MirrorAnswers {
    private MirrorAnswers() {}

    public static Link.Builder link(Topic... topics) {
        return Link.builder()
                .name("old")
                .sourceClusterId("kafka-id")
                .topicPattern("orders.*")
                .bytesPerSecond(-1)
                .topics(List.of(topics));
    }

    public static Topic orders(int stage, int partitionCount, Partition.Builder... led) {
        return topic(stage, partitionCount, led).build();
    }

    public static Topic ordersWithCut(long cutMs, Partition.Builder... all) {
        return topic(0, all.length, all).cutMs(cutMs).build();
    }

    private static Topic.Builder topic(int stage, int partitionCount, Partition.Builder... led) {
        return Topic.builder()
                .name("orders")
                .sourceClusterId("kafka-id")
                .stage((byte) stage)
                .partitionCount(partitionCount)
                .partitions(Stream.of(led).map(Partition.Builder::build).toList());
    }

    public static Partition.Builder copying(int partition, long copied, long sourceEnd) {
        return Partition.builder()
                .partition(partition)
                .state((byte) 1)
                .copiedOffset(copied)
                .sourceEnd(sourceEnd)
                .lagMs(0);
    }
}

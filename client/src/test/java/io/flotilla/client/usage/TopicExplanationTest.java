package io.flotilla.client.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.topics.TopicUsers;
import io.flotilla.wire.message.DescribeTopicUsageResponse;
import io.flotilla.wire.message.DescribeTopicUsageResponse.Client;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TopicExplanationTest {
    @Test
    void sumsAClientOverTheBrokersThatAnswered() {
        Client writer = client(true).bytesPerSecond(1024).batches(1).build();
        Client formerReader = client(false).idleMs(600_000).build();

        TopicUsers users = TopicUsers.merge(
                new TreeMap<>(Map.of(1, answer(7_200_000, writer, formerReader), 2, answer(900_000, writer))),
                List.of(3));

        assertThat(TopicExplanation.verdict("orders", users))
                .isEqualTo("orders has 1 writer (2.0 KiB/s) and no current reader (the last 10 min ago).");
        assertThat(users.coverage())
                .isEqualTo("The brokers have watched for at least 15 min, since they started."
                        + " The clients of broker 3 are missing.");
    }

    @Test
    void doesNotCallATopicUnusedIfNoBrokerAnswered() {
        TopicUsers unknown = TopicUsers.merge(new TreeMap<>(), List.of(1));
        TopicUsers unused = TopicUsers.merge(new TreeMap<>(Map.of(1, answer(1_000))), List.of());

        assertThat(TopicExplanation.verdict("orders", unknown)).isEqualTo("Who uses orders is unknown.");
        assertThat(TopicExplanation.verdict("orders", unused)).contains("no client");
    }

    @Test
    void skewNeedsEnoughRecordsAndAClearLead() {
        assertThat(partitions(100, 900, 110, 90).skewed()).contains(1);
        assertThat(partitions(900, 200).skewed()).contains(0);
        assertThat(partitions(300, 500, 250, 280).skewed()).isEmpty();
        assertThat(partitions(20, 0, 0).skewed()).isEmpty();
        assertThat(partitions(5_000).skewed()).isEmpty();
        assertThat(partitions().skewed()).isEmpty();
    }

    private static PartitionShares partitions(long... counts) {
        SortedMap<Integer, Long> records = new TreeMap<>();
        for (long count : counts) {
            records.put(records.size(), count);
        }
        return new PartitionShares(true, records, records);
    }

    private static Client.Builder client(boolean writes) {
        return Client.builder().writes(writes).user("alice").clientId("app").address("::1");
    }

    private static DescribeTopicUsageResponse answer(long watchedMs, Client... clients) {
        return DescribeTopicUsageResponse.builder()
                .watchedMs(watchedMs)
                .clients(List.of(clients))
                .build();
    }
}

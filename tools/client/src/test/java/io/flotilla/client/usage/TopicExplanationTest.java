package io.flotilla.client.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.topics.TopicUsers;
import io.flotilla.client.usage.TopicExplanation.Finding;
import io.flotilla.client.usage.TopicExplanation.Kind;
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

    @Test
    void namesAReaderThatKeepsCrossingRacksButNotOneThatTheLeaderServedForAMoment() {
        Client near = client(false).rack("a").bytesPerSecond(10_000).build();
        Client.Builder far = client(false).rack("a").crossRack(true).bytes(1_000_000);

        assertThat(findings(near, far.bytesPerSecond(2048).build()))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.kind()).isEqualTo(Kind.CROSS_RACK);
                    assertThat(finding.text())
                            .startsWith("app (alice at ::1): reads 2.0 KiB/s from outside its rack \"a\".");
                });
        assertThat(findings(near, far.bytesPerSecond(500).build())).isEmpty();
        assertThat(findings(far.bytesPerSecond(0).build())).isEmpty();
    }

    @Test
    void namesAnUnknownRackUntilTheReaderHasCorrectedIt() {
        Client.Builder mistyped = client(false).rack("A").crossRack(true);
        Client corrected = client(false).rack("a").build();

        assertThat(findings(mistyped.build(), corrected)).singleElement().satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(Kind.UNKNOWN_RACK);
            assertThat(finding.text()).contains("\"A\", which no broker has").endsWith("one of: a, b.");
        });
        assertThat(findings(mistyped.idleMs(61_000).build(), corrected)).isEmpty();
    }

    @Test
    void saysNothingOfAReaderWhoseRackNoBrokerReports() {
        assertThat(findings(client(false).bytesPerSecond(10_000).build())).isEmpty();
    }

    /** Each reader is one broker's answer. */
    private static List<Finding> findings(Client... readers) {
        SortedMap<Integer, DescribeTopicUsageResponse> answers = new TreeMap<>();
        for (Client reader : readers) {
            answers.put(
                    answers.size(),
                    DescribeTopicUsageResponse.builder()
                            .clients(List.of(reader))
                            .brokerRacks(List.of("a", "b"))
                            .build());
        }
        return TopicExplanation.findings("orders", TopicUsers.merge(answers, List.of()), partitions(), null);
    }

    private static PartitionShares partitions(long... counts) {
        SortedMap<Integer, Long> records = new TreeMap<>();
        for (long count : counts) {
            records.put(records.size(), count);
        }
        return new PartitionShares(true, records, records);
    }

    private static Client.Builder client(boolean writes) {
        return Client.builder()
                .writes(writes)
                .user("alice")
                .clientId("app")
                .address("::1")
                .throttle(null);
    }

    private static DescribeTopicUsageResponse answer(long watchedMs, Client... clients) {
        return DescribeTopicUsageResponse.builder()
                .watchedMs(watchedMs)
                .clients(List.of(clients))
                .build();
    }
}

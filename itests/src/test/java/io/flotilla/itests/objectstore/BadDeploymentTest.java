package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.CommittedReader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows "Undo a bad deployment" with an exactly-once Kafka Streams application that sums payments. The payments have old timestamps,
 * compaction removes the good balances, and Streams purges its repartition topic. {@code -Dflotilla.wrongSeconds} sets how long the bad
 * version runs.
 */
@Tag("full")
@SuppressWarnings("FutureReturnValueIgnored") // A failed send shows as a wrong balance.
final class BadDeploymentTest {
    private static final int ACCOUNTS = 20;
    private static final Duration WRONG_FOR = Duration.ofSeconds(Long.getLong("flotilla.wrongSeconds", 5));
    private static final String COMPACTED =
            " -p 2 -c cleanup.policy=compact -c segment.ms=1000 -c min.cleanable.dirty.ratio=0";

    private final Random random = new Random(1);
    private final Map<String, Long> sums = new TreeMap<>();
    private int payments;

    @TempDir
    private Path state;

    @ParameterizedTest(name = "group.protocol={0}")
    @ValueSource(strings = {"classic", "streams"})
    void theTableEqualsThatOfAnApplicationThatNeverErred(String protocol, @TempDir Path store) throws Exception {
        try (SavedClusters clusters = new SavedClusters(store)) {
            Cli cli = clusters.start(3, Map.of("log.cleaner.backoff.ms", "200"));
            Clients clients = new Clients(cli.bootstrap());
            cli.out("topic create payments -p 2");
            cli.out("topic create balances" + COMPACTED);
            cli.out("topic create expected -p 2");
            try (var producer = clients.producer(Map.of());
                    var reference = new Billing(clients, protocol, "reference", "expected", 0)) {
                Instant deployed = runGoodVersion(cli, clients, protocol, producer);
                try (var bad = new Billing(clients, protocol, "billing", "balances", 1)) {
                    Instant end = Instant.now().plus(WRONG_FOR);
                    Await.until(WRONG_FOR.plus(Await.SOON), () -> "compaction has removed good balances", () -> {
                        pay(producer, bad);
                        return Instant.now().isAfter(end) && hasOnlyWrongBalances(clients);
                    });
                }

                String restore = "group restore billing --as billing-v2 --output balances=balances-v2 --until-time ";
                String preview = cli.out(restore + deployed);
                assertThat(preview)
                        .contains("Would restore group billing as billing-v2")
                        .contains("billing-v2-sums-changelog", "billing-v2-accounts-repartition");
                String confirmed = restore
                        + preview.substring(preview.lastIndexOf("--until-time ") + 13)
                                .strip();
                assertThat(cli.out(confirmed)).contains("Restored group billing as billing-v2");
                assertThat(cli.out("topic describe billing-v2-sums-changelog")).contains("compact");

                try (var fixed = new Billing(clients, protocol, "billing-v2", "balances-v2", 0)) {
                    pay(producer, fixed);
                    Await.untilAsserted(() -> {
                        fixed.assertNotFailed();
                        reference.assertNotFailed();
                        assertThat(table(clients, "balances-v2"))
                                .isEqualTo(table(clients, "expected"))
                                .isEqualTo(sums);
                    });
                    assertThat(cli.out(confirmed)).contains("Already restored");
                }
            }
        }
    }

    /** Returns a time at which the application was busy, so that the cut before it has work under way. */
    private Instant runGoodVersion(Cli cli, Clients clients, String protocol, KafkaProducer<String, String> producer) {
        try (var good = new Billing(clients, protocol, "billing", "balances", 0)) {
            Await.until("each account has a balance", () -> {
                pay(producer, good);
                return table(clients, "balances").size() == ACCOUNTS;
            });
            Instant busy = Instant.now();
            Await.until("the cluster has a cut of the busy application", () -> {
                pay(producer, good);
                var preview = cli.run("group restore billing --as probe --json --until-time " + Instant.now());
                return preview.exit() == 0
                        && Instant.parse(preview.output().replaceFirst("(?s).*\"time\": ?\"([^\"]+)\".*", "$1"))
                                .isAfter(busy);
            });
            return Instant.now();
        }
    }

    /** The amounts are even, so only the bad version writes odd balances, and it never writes even ones. */
    private static boolean hasOnlyWrongBalances(Clients clients) throws Exception {
        List<String> balances = CommittedReader.values(clients, "balances");
        return !balances.isEmpty() && balances.stream().allMatch(balance -> Long.parseLong(balance) % 2 == 1);
    }

    private void pay(KafkaProducer<String, String> producer, Billing running) {
        running.assertNotFailed();
        long anHourAgo = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
        for (int i = 0; i < ACCOUNTS; i++) {
            String account = "account-" + i;
            long amount = 2L * (1 + random.nextInt(50));
            sums.merge(account, amount, Long::sum);
            producer.send(new ProducerRecord<>("payments", payments++ % 2, anHourAgo, "till", account + ":" + amount));
        }
        producer.flush();
    }

    private static Map<String, Long> table(Clients clients, String topic) throws Exception {
        try (var reader = new CommittedReader(clients, topic)) {
            reader.readToEnd();
            return reader.records(topic).stream()
                    .collect(Collectors.toMap(
                            ConsumerRecord::key,
                            record -> Long.valueOf(record.value()),
                            (_, last) -> last,
                            HashMap::new));
        }
    }

    private final class Billing implements AutoCloseable {
        private final KafkaStreams application;
        private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

        /** @param bug bits that it sets in each balance */
        Billing(Clients clients, String protocol, String id, String output, long bug) {
            Properties settings = new Properties();
            settings.put(StreamsConfig.APPLICATION_ID_CONFIG, id);
            settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, clients.bootstrap());
            settings.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, protocol);
            settings.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
            settings.put(StreamsConfig.STATE_DIR_CONFIG, state.toString());
            settings.put(StreamsConfig.REPARTITION_PURGE_INTERVAL_MS_CONFIG, 500);
            settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
            settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
            StreamsBuilder builder = new StreamsBuilder();
            builder.<String, String>stream("payments")
                    .groupBy((_, payment) -> payment.substring(0, payment.indexOf(':')), Grouped.as("accounts"))
                    .aggregate(
                            () -> "0",
                            (_, payment, sum) -> Long.toString((Long.parseLong(sum) + amount(payment)) | bug),
                            Materialized.<String, String>as(Stores.inMemoryKeyValueStore("sums")))
                    .toStream()
                    .to(output);
            application = new KafkaStreams(builder.build(), settings);
            application.setUncaughtExceptionHandler(e -> {
                failure.complete(e);
                return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
            });
            application.start();
        }

        private static long amount(String payment) {
            return Long.parseLong(payment.substring(payment.indexOf(':') + 1));
        }

        void assertNotFailed() {
            if (failure.isDone()) {
                throw new AssertionError("Kafka Streams has stopped", failure.join());
            }
        }

        @Override
        public void close() {
            application.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                    .withTimeout(Duration.ofSeconds(30)));
        }
    }
}

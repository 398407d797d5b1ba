package io.flotilla.itests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.StreamsMetadata;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;

/**
 * A Kafka Streams application with {@code exactly_once_v2}. It counts values by their last character, through a repartition topic and
 * a store with a changelog, and writes one count for each input record. It starts with no local state.
 */
public final class ExactCounter implements AutoCloseable {
    private final KafkaStreams application;
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    /** Starts the application, whose id is the output topic's name. */
    public ExactCounter(Clients clients, String input, String output) {
        this(clients.bootstrap(), input, output, TestDirectory.empty("streams-" + output), Map.of());
    }

    /** Starts an instance with {@code group.protocol=streams}. Its endpoint has the state directory's name, and nothing listens there. */
    public static ExactCounter inStreamsGroup(String bootstrap, String input, String output, Path state) {
        return new ExactCounter(
                bootstrap,
                input,
                output,
                state,
                Map.of(
                        StreamsConfig.GROUP_PROTOCOL_CONFIG,
                        "streams",
                        StreamsConfig.APPLICATION_SERVER_CONFIG,
                        state.getFileName() + ".invalid:80"));
    }

    /** Starts an instance of a streams group with the tag {@code zone}. A paused one neither restores nor processes. */
    public static ExactCounter inZone(
            String bootstrap, String input, String output, String name, String zone, boolean paused) {
        Map<String, String> settings = Map.of(
                StreamsConfig.GROUP_PROTOCOL_CONFIG,
                "streams",
                StreamsConfig.CLIENT_ID_CONFIG,
                name,
                StreamsConfig.clientTagPrefix("zone"),
                zone);
        return new ExactCounter(bootstrap, input, output, TestDirectory.empty("streams-" + name), settings, paused);
    }

    /** Runs {@link #inStreamsGroup} with these arguments until it fails or is killed. */
    public static void main(String[] arguments) {
        Throwable failure = inStreamsGroup(arguments[0], arguments[1], arguments[2], Path.of(arguments[3]))
                .failure
                .join();
        failure.printStackTrace();
        System.exit(1);
    }

    /** Starts an instance with further settings. */
    public ExactCounter(String bootstrap, String input, String output, Path state, Map<String, String> more) {
        this(bootstrap, input, output, state, more, false);
    }

    private ExactCounter(
            String bootstrap, String input, String output, Path state, Map<String, String> more, boolean paused) {
        Properties settings = new Properties();
        settings.putAll(more);
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, output);
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        settings.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, state.toString());
        settings.put(
                StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(input)
                .groupBy((key, value) -> value.substring(value.length() - 1))
                .count()
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to(output);
        application = new KafkaStreams(builder.build(), settings);
        application.setUncaughtExceptionHandler(e -> {
            failure.complete(e);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        if (paused) {
            application.pause();
        }
        application.start();
    }

    public void resume() {
        application.resume();
    }

    /** Fails unless the output has one record for each input record, and each key's counts are 1, 2, 3 and so on. */
    public static void assertExact(List<ConsumerRecord<String, String>> output, int inputRecords) {
        Map<String, Integer> counts = new HashMap<>();
        for (ConsumerRecord<String, String> record : output) {
            assertThat(record.value())
                    .as(
                            "the count of %s at offset %d of partition %d",
                            record.key(), record.offset(), record.partition())
                    .isEqualTo(counts.merge(record.key(), 1, Integer::sum).toString());
        }
        assertThat(output.size()).as("counts written").isEqualTo(inputRecords);
    }

    /** Returns what this instance knows about all instances, for interactive queries. */
    public Collection<StreamsMetadata> instances() {
        return application.state().isRunningOrRebalancing() ? application.metadataForAllStreamsClients() : List.of();
    }

    public void assertNotFailed() {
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

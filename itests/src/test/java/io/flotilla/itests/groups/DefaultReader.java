package io.flotilla.itests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.PollingMember;
import io.flotilla.itests.harness.ShareConsumers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.jspecify.annotations.NullMarked;

/** A running member of a group, in any client, that starts at a partition's end if the broker gives it no offset. For one thread. */
@NullMarked
final class DefaultReader implements AutoCloseable {
    private static final String PROBE = "probe";

    /** Long enough for a test to write its records before the client finds their partition. */
    private static final int METADATA_AGE_MS = 1_000;

    private final Clients clients;
    private final String group;
    private final Callable<List<String>> received;
    private final Runnable stop;

    private DefaultReader(Clients clients, String group, Callable<List<String>> received, Runnable stop) {
        this.clients = clients;
        this.group = group;
        this.received = received;
        this.stop = stop;
    }

    /** Kafka's consumer, with the group protocol {@code classic} or {@code consumer}. */
    static DefaultReader consumer(Clients clients, String group, String topic, String protocol, boolean commits) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "group.protocol", protocol,
                "auto.offset.reset", "latest",
                "enable.auto.commit", commits,
                "allow.auto.create.topics", false,
                "metadata.max.age.ms", METADATA_AGE_MS));
        if (protocol.equals("classic")) {
            settings.put("heartbeat.interval.ms", 200);
        }
        PollingMember member = PollingMember.of(clients, group, topic, settings);
        return new DefaultReader(clients, group, member::values, member::close);
    }

    /** Kafka's share consumer, in a group without settings. It polls only while the test asks for its values. */
    static DefaultReader share(Clients clients, String group, String topic) {
        KafkaShareConsumer<String, String> worker =
                new ShareConsumers(clients, group, topic).join(Map.of("allow.auto.create.topics", false));
        List<String> done = new ArrayList<>();
        Callable<List<String>> work = () -> {
            worker.poll(Duration.ofMillis(100)).forEach(job -> {
                done.add(job.value());
                worker.acknowledge(job);
            });
            return done;
        };
        return new DefaultReader(clients, group, work, worker::close);
    }

    /** librdkafka, on the topics whose names start with a prefix. */
    static DefaultReader kcat(Clients clients, String group, String prefix, Path directory) throws IOException {
        InstalledClients.assumeKcat();
        Path output = directory.resolve("kcat.out");
        Command command = Command.of("kcat", "-b", clients.bootstrap(), "-G", group, "-q", "-u", "-f", "value %s\n")
                .and("-X", "topic.metadata.refresh.interval.ms=" + METADATA_AGE_MS, "^" + prefix + ".*");
        Background process = new Background(command, output);
        Callable<List<String>> printed = () -> {
            process.assertNotFailed();
            return Files.readAllLines(output).stream()
                    .filter(line -> line.startsWith("value "))
                    .map(line -> line.substring("value ".length()))
                    .toList();
        };
        return new DefaultReader(clients, group, printed, process::close);
    }

    /**
     * Kafka Streams, with the group protocol {@code classic} or {@code streams}. The first stops at a missing topic unless it has a pattern,
     * and the second takes no pattern.
     */
    static DefaultReader streams(Clients clients, String group, String topic, String protocol, Path directory) {
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        StreamsBuilder topology = new StreamsBuilder();
        Consumed<String, String> strings = Consumed.with(Serdes.String(), Serdes.String());
        (protocol.equals("classic")
                        ? topology.stream(Pattern.compile(topic), strings)
                        : topology.stream(topic, strings))
                .foreach((key, value) -> seen.add(value));
        StreamsConfig config = new StreamsConfig(Map.of(
                "application.id",
                group,
                "bootstrap.servers",
                clients.bootstrap(),
                "state.dir",
                directory.toString(),
                "group.protocol",
                protocol,
                "auto.offset.reset",
                "latest",
                "metadata.max.age.ms",
                METADATA_AGE_MS));
        KafkaStreams streams = new KafkaStreams(topology.build(), config);
        streams.start();
        return new DefaultReader(clients, group, () -> List.copyOf(seen), streams::close);
    }

    /** Returns what it has received, without the probes of {@link #catchUp}. */
    List<String> values() throws Exception {
        return received.call().stream()
                .filter(value -> !value.startsWith(PROBE))
                .toList();
    }

    /** Waits until it has joined its group, and asserts that it has received nothing. */
    void awaitMembership() {
        try (Admin admin = clients.admin()) {
            Await.untilAsserted(() -> {
                assertThat(values()).isEmpty();
                assertThat(Clients.get(admin.listGroups().all()))
                        .filteredOn(listed -> listed.groupId().equals(group))
                        .map(listed -> listed.groupState().orElseThrow())
                        .containsAnyOf(GroupState.STABLE, GroupState.NOT_READY);
            });
        }
    }

    /** Writes probes to a partition until one arrives. It has then received all that it ever will of the earlier records. */
    void catchUp(TopicPartition partition) {
        String probe = PROBE + System.nanoTime();
        Await.until("a probe in " + partition + " arrives", () -> {
            clients.produce(partition, probe);
            return received.call().contains(probe);
        });
    }

    @Override
    public void close() {
        stop.run();
    }
}

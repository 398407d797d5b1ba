package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/** A tiered topic with two partitions and a small local retention. It remembers what was acknowledged, across clusters. */
public final class TieredTopic {
    static final String NAME = "history";
    static final int PARTITIONS = 2;

    /** Also the smallest segment that a topic may have. */
    public static final int LOCAL_BYTES = 1 << 20;

    private static final int VALUE_BYTES = 10_000;

    /** {@code PARTITION OFFSET VALUE} of each record that should be there. */
    private final List<String> written = new ArrayList<>();

    /** The properties of a broker that uploads and saves without delay, with those of its store. */
    public static Map<String, String> brokerProperties(Map<String, String> store) {
        Map<String, String> all = new HashMap<>(store);
        all.put("remote.storage.upload.interval.ms", "200");
        all.put("remote.storage.backup.interval.ms", "200");
        all.put("log.retention.check.interval.ms", "200");
        return all;
    }

    public static Cli cli(ProcessCluster cluster) {
        return new Cli(cluster.bootstrap(), "");
    }

    public void create(ProcessCluster cluster) {
        cli(cluster)
                .out(
                        "topic create %s --partitions %d --config remote.storage.enable=true --config segment.bytes=%3$d --config local.retention.bytes=%3$d"
                                .formatted(NAME, PARTITIONS, LOCAL_BYTES));
    }

    /** Writes at least so many bytes, and returns the first offset. */
    public long write(ProcessCluster cluster, int partition, int bytes) throws Exception {
        String[] values = Clients.numbered("x".repeat(VALUE_BYTES) + written.size() + "-", bytes / VALUE_BYTES + 1);
        List<RecordMetadata> acknowledged =
                new Clients(cluster.bootstrap()).produce(new TopicPartition(NAME, partition), values);
        for (int i = 0; i < values.length; i++) {
            written.add(line(partition, acknowledged.get(i).offset(), values[i]));
        }
        return acknowledged.get(0).offset();
    }

    /** Deletes the first records of partition 0. */
    void trim(ProcessCluster cluster, long offset) {
        cli(cluster).out("topic trim " + NAME + " --partition 0 --before-offset " + offset);
        written.removeIf(line -> line.startsWith("0 ") && Long.parseLong(line.split(" ", -1)[1]) < offset);
    }

    /** Waits until partition 0 has no more than its local retention and one segment on disk. */
    public void awaitMostlyRemote(ProcessCluster cluster) {
        Await.untilAsserted(() -> {
            JsonNode partition = describe(cluster).get(0);
            assertThat(partition.get("bytes").asLong(Long.MAX_VALUE)).isLessThan(2L * LOCAL_BYTES);
            assertThat(partition.get("remoteBytes").asLong()).isGreaterThan(2L * LOCAL_BYTES);
        });
    }

    /** Waits until another cluster could restore all that the first has. */
    public void awaitSaved(ProcessCluster cluster, ProcessCluster other, String options) {
        JsonNode partitions = describe(cluster);
        Await.untilAsserted(() -> {
            JsonNode saved = cli(other)
                    .json("topic restore --all --dry-run" + options)
                    .get(0)
                    .get("partitions");
            for (String field : List.of("start", "end")) {
                assertThat(saved.findValuesAsText(field)).isEqualTo(partitions.findValuesAsText(field));
            }
        });
    }

    JsonNode describe(ProcessCluster cluster) {
        return cli(cluster).json("topic describe " + NAME).get("partitions");
    }

    public void assertReadByJava(ProcessCluster cluster) {
        assertRead(new Clients(cluster.bootstrap())
                .consumeAll(NAME).stream().map(record -> line(record.partition(), record.offset(), record.value())));
    }

    void assertReadByKcat(ProcessCluster cluster) {
        assertRead(Command.of("kcat", "-b", cluster.bootstrap(), "-C", "-t", NAME, "-e", "-q", "-f", "%p %o %s\\n")
                .run()
                .orFail()
                .lines()
                .stream()
                .map(line -> line.split(" ", -1))
                .map(words -> line(Integer.parseInt(words[0]), Long.parseLong(words[1]), words[2])));
    }

    private void assertRead(Stream<String> lines) {
        assertThat(lines.sorted().toList()).isEqualTo(written.stream().sorted().toList());
    }

    private static String line(int partition, long offset, String value) {
        return partition + " " + offset + " " + Integer.toHexString(value.hashCode());
    }
}

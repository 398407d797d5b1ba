package io.flotilla.sim.workloads.share;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gives the share group a dead-letter topic before its members start, and now and then closes that topic to letters for a while. The
 * group must catch up once it is open again.
 */
@NullMarked
public final class DeadLetterWorkload implements Workload {
    public static final String TOPIC = "dlq." + ShareWorkload.GROUP;

    private static final String ENABLE = "errors.deadletterqueue.group.enable";
    private static final String MAX_BYTES = "max.message.bytes";
    private static final String TOPIC_NAME = "errors.deadletterqueue.topic.name";
    private static final String COPY = "errors.deadletterqueue.copy.record.enable";
    private static final int FITS_EVERY_COPY_BYTES = 9_600;
    private static final int LOOK_MS = 200;
    private static final int TIMEOUT_MS = 2_000;
    private static final int CLOSES_ONE_IN = 60;
    private static final int OPENS_ONE_IN = 8;

    private final SimClient client;
    private final SimCluster cluster;
    private final ShareWorkload group;
    private final RandomGenerator random;
    private final boolean copies;
    private final List<DeadLetterCheck> checks;

    private boolean configured;
    private boolean open = true;
    private boolean concluded;

    /** Takes over a share group: this starts and concludes it. {@code clients} makes the client with a name. */
    public DeadLetterWorkload(
            Function<String, SimClient> clients,
            SimCluster cluster,
            ShareWorkload group,
            int partitions,
            Oracle oracle) {
        this.client = clients.apply("dead-letters");
        this.cluster = cluster;
        this.group = group;
        this.random = client.process().newGenerator();
        this.copies = random.nextInt(4) > 0;
        this.checks = IntStream.range(0, partitions)
                .mapToObj(i ->
                        new DeadLetterCheck(client, cluster.size(), new Partition(TOPIC, i), oracle, group::ledger))
                .toList();
        group.onDiscarded(
                (source, offset) -> checks.get(source.number() % partitions).require(source, offset));
    }

    /** Returns the topic's settings. With the smallest batches, some letters wait until the end of the run makes them larger. */
    public static List<CreateTopicsRequest.Config> configs(RandomGenerator random) {
        return List.of(
                new CreateTopicsRequest.Config(ENABLE, "true"),
                new CreateTopicsRequest.Config(
                        MAX_BYTES, String.valueOf(FITS_EVERY_COPY_BYTES >> (4 - 2 * random.nextInt(3)))));
    }

    @Override
    public void start() {
        client.after(0, this::configureGroup);
    }

    /** Retries until the settings are committed. Other brokers may still lack them. */
    private void configureGroup() {
        configured = cluster.running().stream()
                .anyMatch(broker -> broker.broker()
                        .image()
                        .groupConfigs(ShareWorkload.GROUP)
                        .containsKey(TOPIC_NAME));
        if (configured) {
            // A copy that exceeds a lower limit rightly leaves a pointer.
            Map<String, String> largest = Map.of(MAX_BYTES, String.valueOf(FITS_EVERY_COPY_BYTES));
            if (copies
                    && cluster.running().stream()
                            .allMatch(broker -> has(broker.broker().image(), largest))) {
                checks.forEach(DeadLetterCheck::requireCopies);
            }
            group.start();
            checks.forEach(DeadLetterCheck::start);
            openOrClose();
            return;
        }
        var request =
                ConfigRequests.group(ShareWorkload.GROUP, Map.of(TOPIC_NAME, TOPIC, COPY, String.valueOf(copies)));
        client.call(
                anyBroker(),
                request,
                IncrementalAlterConfigsResponse.class,
                TIMEOUT_MS,
                response -> client.after(LOOK_MS, this::configureGroup));
    }

    /** Goes on to the end of the run, because a request that timed out can still close the topic. */
    private void openOrClose() {
        open = concluded || (open ? random.nextInt(CLOSES_ONE_IN) > 0 : random.nextInt(OPENS_ONE_IN) == 0);
        Map<String, String> wanted = concluded
                ? Map.of(ENABLE, "true", MAX_BYTES, String.valueOf(1 << 20))
                : Map.of(ENABLE, String.valueOf(open));
        if (cluster.running().stream().allMatch(broker -> has(broker.broker().image(), wanted))) {
            client.after(LOOK_MS, this::openOrClose);
            return;
        }
        client.world().note(TOPIC + " is to have " + new TreeMap<>(wanted));
        client.call(
                anyBroker(),
                ConfigRequests.topic(TOPIC, new TreeMap<>(wanted)),
                IncrementalAlterConfigsResponse.class,
                TIMEOUT_MS,
                response -> client.after(LOOK_MS, this::openOrClose));
    }

    private static boolean has(MetadataImage image, Map<String, String> settings) {
        TopicInfo topic = image.topic(TOPIC);
        return topic == null || topic.configs().entrySet().containsAll(settings.entrySet());
    }

    private int anyBroker() {
        return 1 + random.nextInt(cluster.size());
    }

    @Override
    public void conclude() {
        concluded = true;
        group.conclude();
    }

    @Override
    public @Nullable String unfinished() {
        if (!configured) {
            return "no broker knows the share group's dead-letter topic";
        }
        return checks.stream()
                .map(DeadLetterCheck::unfinished)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseGet(group::unfinished);
    }
}

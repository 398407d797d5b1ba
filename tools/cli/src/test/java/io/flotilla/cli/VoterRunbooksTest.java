package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applies the manual's remedies for too few, crowded, stopped and replaced metadata voters. Brokers 1 and 4 share a rack. */
@Tag("ci")
class VoterRunbooksTest extends CommandFixture {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Map<Integer, String> addresses = new HashMap<>();
    private final Map<Integer, MemoryFileSystem> disks = new HashMap<>();
    private final Map<Integer, Broker> brokers = new HashMap<>();
    private final Map<String, String> properties = new HashMap<>(Map.of(
            "log.dirs", "/data",
            "metrics.listener", "127.0.0.1:0",
            "auto.replica.rebalance.enable", "false",
            "controlled.shutdown.timeout.ms", "500",
            "offsets.topic.num.partitions", "1",
            "offsets.topic.replication.factor", "1"));

    @BeforeEach
    void choosePorts() throws IOException {
        for (int id = 1; id <= 4; id++) {
            addresses.put(id, FreePorts.address());
        }
    }

    @AfterEach
    void stopAll() {
        brokers.values().forEach(Broker::shutdown);
    }

    @Test
    void aGrownClusterSurvivesItsFirstBrokerOnceItIsReplicated() throws StartException {
        found(1);
        must(1, "topic create orders -p 1");
        must(1, "topic create scratch -p 1");
        must(1, "produce orders");
        must(1, "consume orders --group billing --from-beginning --max-messages 1");
        assertThat(must(1, "cluster health")).doesNotContain("INFO");
        assertThat(run(1, "cluster replicate --yes")).isOne();
        assertThat(err()).contains("needs 3 brokers");

        startReady(2, 3);
        awaitHealth(1, 0, "only 1 voter", "(__consumer_offsets-0)", "orders-0", "New topics get only 1 replica");
        assertThat(run(1, "cluster replicate --exclude scrach --yes")).isOne();
        assertThat(must(1, "cluster replicate"))
                .contains("Add brokers 2 and 3", "1 partition of orders", "Nothing was done");
        assertThat(brokers.get(1).image().metadataVoters()).containsExactly(1);

        must(2, "cluster replicate --exclude scratch --yes --wait");
        must(1, "topic create later -p 1");
        awaitHealth(1, 0, "1 partition (scratch-0)");
        assertThat(must(1, "cluster replicate --exclude scratch")).contains("nothing to change");

        stop(1);
        must(2, "topic create without-the-founder -r 1");
        must(2, "produce orders");
        assertThat(must(2, "consume orders --from-beginning --max-messages 2")).hasLineCount(2);
    }

    @Test
    void replicatingWaitsForTheMovesInProgress() throws StartException {
        found(1);
        must(1, "topic create orders -p 1");
        startReady(2, 3, 4);
        stop(4);
        must(1, "partition move orders-0 --to 4");
        Await.until("the plan waits", () -> run(1, "cluster replicate") == 0 && out().contains("Wait for the moves"));

        var exitCode = CompletableFuture.supplyAsync(
                () -> run(1, "cluster replicate --yes --wait"), Thread::startVirtualThread);
        Await.until("it shows progress", () -> out().contains("of the 1 move in progress"));
        assertThat(brokers.get(1).image().metadataVoters()).containsExactly(1);
        startReady(4);

        assertThat(exitCode).succeedsWithin(TIMEOUT);
        assertThat(exitCode.join()).as(err()).isZero();
        assertThat(brokers.get(1).image().topic("orders").assignments().get(0).target())
                .hasSize(3)
                .startsWith(4);
    }

    @Test
    void newIdempotentProducersStartWhileTheMetadataHasNoLeader() throws StartException {
        found(1);
        startReady(2, 3);
        must(1, "topic create orders -p 1 -r 3");
        must(1, "produce orders");
        awaitHealth(1, 0, "1 partition");
        stop(1);

        Map<String, Object> settings = Map.of("bootstrap.servers", addresses.get(2), "enable.idempotence", true);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            assertThat(producer.send(new ProducerRecord<>("orders", "record"))).succeedsWithin(TIMEOUT);
        }
    }

    @Test
    @Tag("full")
    void votersAndReplicasLeaveACrowdedRack() throws StartException {
        found(1, 2, 4);
        must(2, "topic create orders -p 1");
        awaitHealth(2, 0, "no majority without rack zone-1", "(orders-0)", "Add a broker in a third rack");
        startReady(3);
        awaitHealth(2, 0, "4 of 4 brokers up");

        must(2, "cluster replicate --yes --wait");
        Await.until("no finding is left", () -> run(2, "cluster health") == 0 && !out().contains("INFO"));

        stop(1, 4);
        must(2, "produce orders");
        must(2, "topic create without-the-rack -r 1");
    }

    /** The remedy for the alert FlotillaClusterDown. */
    @Test
    @Tag("full")
    void aClusterThatIsDownOnlyNeedsItsBrokersStarted() throws StartException {
        found(1, 2, 3);
        must(1, "topic create orders -p 1");
        must(1, "produce orders");
        stop(1, 2, 3);

        startReady(1, 2, 3);
        awaitHealth(1, 0, "stopped now: 1, 2, 3");
        assertThat(must(1, "consume orders --from-beginning --max-messages 1")).contains("record");
    }

    @Test
    void aSplitIsNoticedAlthoughBothSidesHaveTheConfiguredClusterId() throws StartException {
        properties.put("cluster.id", "configured");
        splitAndFollowTheRunbook();
    }

    @Test
    @Tag("full")
    void bothSidesNameASplitAndTheRunbookKeepsTheSurvivorsRecords() throws StartException {
        splitAndFollowTheRunbook();
    }

    private void splitAndFollowTheRunbook() throws StartException {
        found(1, 2, 3);
        must(1, "topic create orders -p 1");
        must(1, "produce orders");
        awaitHealth(1, 0, "1 partition");
        stop(2, 3, 1);
        disks.keySet().removeAll(List.of(2, 3));
        found(2, 3);
        stop(2, 3);
        nameVoters(1, 2, 3);
        startReady(2, 3);
        start(1);

        String split = "brokers 2 and 3 to cluster " + brokers.get(2).image().clusterId();
        awaitHealth(2, 3, "broker 1 to cluster", split);
        awaitHealth(1, 4, "broker 1 to cluster", split, "1 of 3 brokers up");
        assertThat(run(2, "partition recover --all")).isOne();
        assertThat(out()).contains(split).doesNotContain("nothing to recover");
        assertThat(must(1, "partition recover --all")).contains(split, "Recovers from: broker 1");

        stop(2, 3);
        disks.keySet().removeAll(List.of(2, 3));
        must(1, "partition recover --all --unsafe --yes");
        startReady(2, 3);
        must(1, "cluster config unset log.cleanup.paused");
        awaitHealth(2, 0, "stopped now: 1, 2, 3");
        assertThat(must(2, "consume orders --from-beginning --max-messages 1")).contains("record");
    }

    private void found(int... voters) throws StartException {
        nameVoters(voters);
        startReady(voters);
    }

    private void nameVoters(int... voters) {
        properties.put(
                "controller.quorum.voters",
                IntStream.of(voters)
                        .mapToObj(id -> id + "@" + addresses.get(id))
                        .collect(Collectors.joining(",")));
    }

    private void startReady(int... ids) throws StartException {
        for (int id : ids) {
            start(id);
        }
        IntStream.of(ids).forEach(id -> assertThat(brokers.get(id).ready()).succeedsWithin(TIMEOUT));
    }

    private void start(int id) throws StartException {
        Map<String, String> own = new HashMap<>(properties);
        own.put("node.id", Integer.toString(id));
        own.put("broker.rack", "zone-" + id % 3);
        own.put("listeners", "PLAINTEXT://" + addresses.get(id));
        brokers.put(id, Broker.start(BrokerConfig.of(own), disks.computeIfAbsent(id, empty -> new MemoryFileSystem())));
    }

    private void stop(int... ids) {
        IntStream.of(ids).forEach(id -> brokers.remove(id).shutdown());
    }

    private void awaitHealth(int bootstrap, int exitCode, String... texts) {
        try {
            Await.until(
                    "health says " + List.of(texts),
                    () -> run(bootstrap, "cluster health") == exitCode
                            && Stream.of(texts).allMatch(out()::contains));
        } catch (AssertionError e) {
            throw new AssertionError(out() + err(), e);
        }
    }

    private String must(int bootstrap, String arguments) {
        assertThat(run(bootstrap, arguments))
                .as("%s: %s%s", arguments, out(), err())
                .isZero();
        return out();
    }

    private int run(int bootstrap, String arguments) {
        out.reset();
        err.reset();
        String[] words = (arguments + " -b " + addresses.get(bootstrap)).split(" ", -1);
        return Flotilla.run(new ByteArrayInputStream("record\n".getBytes(UTF_8)), out, err, words);
    }
}

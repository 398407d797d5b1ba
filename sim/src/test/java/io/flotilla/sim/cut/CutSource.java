package io.flotilla.sim.cut;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.transactions.TransactionalBatches.Write;
import io.flotilla.sim.workloads.transactions.TransactionalProducer;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Protocol;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Settings;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.message.RequestCutRequest;
import io.flotilla.wire.message.RequestCutResponse;
import io.flotilla.wire.message.RequestCutResponse.Mark;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Three brokers, with tellers that commit transfers and links that ask for cuts. */
final class CutSource {
    static final int BACKUP_INTERVAL_MS = 1_000;

    final CalmCluster cluster;
    /** Null without backups. */
    final SimObjectStore store;

    final List<Teller> tellers = new ArrayList<>();
    private int clients;

    CutSource(Rules rules, boolean hasBackups) {
        Map<String, String> properties = new HashMap<>(Map.of(
                "offsets.topic.num.partitions", "3",
                "transaction.state.log.num.partitions", "3"));
        if (hasBackups) {
            properties.putAll(Map.of(
                    "remote.log.storage.system.enable",
                    "true",
                    "remote.storage.url",
                    "s3://simulated",
                    "remote.storage.upload.interval.ms",
                    String.valueOf(BACKUP_INTERVAL_MS),
                    "remote.storage.backup.interval.ms",
                    String.valueOf(BACKUP_INTERVAL_MS)));
        }
        cluster = new CalmCluster(properties);
        cluster.runWith(rules);
        store = hasBackups ? cluster.addObjectStore() : null;
        cluster.start(3);
        cluster.runUntil(() ->
                Stream.of(1, 2, 3).allMatch(id -> cluster.image(id).features().areHighest()));
    }

    SimClient newClient() {
        String host = "10.0.3." + ++clients;
        return new SimClient(host, host, cluster.world, cluster.network);
    }

    void setRoundTrip(long millis) {
        for (int one = 1; one <= 3; one++) {
            String other = cluster.broker(one % 3 + 1).host();
            cluster.network.setLink(cluster.broker(one).host(), other, millis * SimWorld.MILLIS, 100_000_000);
        }
    }

    long nowMs() {
        return cluster.world.now() / SimWorld.MILLIS;
    }

    CompletableFuture<RequestCutResponse> request(SimClient link, int broker, boolean withOffsets) {
        CompletableFuture<RequestCutResponse> cut = new CompletableFuture<>();
        link.after(
                0,
                () -> link.call(
                        broker,
                        new RequestCutRequest(withOffsets),
                        (short) 0,
                        RequestCutResponse.class,
                        30_000,
                        cut::complete));
        return cut;
    }

    RequestCutResponse cut() {
        return cluster.await(request(newClient(), 3, true));
    }

    /** Adds a link that asks again soon after each response. */
    void keepAsking(int broker, Consumer<RequestCutResponse> responses) {
        keepAsking(newClient(), broker, responses);
    }

    private void keepAsking(SimClient link, int broker, Consumer<RequestCutResponse> responses) {
        var _ = request(link, broker, true).thenAccept(response -> {
            responses.accept(response);
            link.after(20, () -> keepAsking(link, broker, responses));
        });
    }

    static List<Mark> marks(RequestCutResponse cut, String name) {
        return cut.topics().stream()
                .filter(topic -> name.equals(topic.name()))
                .findFirst()
                .orElseThrow()
                .marks();
    }

    /** Adds a teller whose debits the broker {@code from} leads. Its credits are on the given brokers. */
    Teller addTeller(int from, Integer... creditReplicas) {
        Teller teller = new Teller("teller" + tellers.size());
        cluster.createTopic(teller.debits.topic(), from, from % 3 + 1, (from + 1) % 3 + 1);
        cluster.createTopic(teller.credits.topic(), creditReplicas);
        CompletableFuture<Status> started = new CompletableFuture<>();
        teller.client.after(0, () -> teller.producer.init(started::complete));
        assertThat(cluster.await(started)).isEqualTo(Status.OK);
        teller.client.after(0, teller::transfer);
        cluster.runUntil(() -> teller.commits > 0);
        tellers.add(teller);
        return teller;
    }

    /** Each transaction writes one record to each of two partitions, and commits its own number as an offset. */
    final class Teller {
        final String name;
        final Partition debits;
        final Partition credits;
        long commits;
        boolean isCommitting;
        int pauseMs = 5;

        private final SimClient client = newClient();
        private final TransactionalProducer producer;

        private Teller(String name) {
            this.name = name;
            this.debits = new Partition(name + "-debits", 0);
            this.credits = new Partition(name + "-credits", 0);
            this.producer = new TransactionalProducer(
                    client,
                    new History(() -> 0),
                    new Directory(client, 3),
                    given -> {},
                    new Settings(name, Protocol.V2, 60_000));
        }

        private void transfer() {
            producer.begin();
            List<Write> writes = Stream.of(debits, credits)
                    .map(partition -> new Write(partition, List.of("key"), List.of()))
                    .toList();
            producer.send(
                    writes, 30_000, ifOk(() -> producer.sendOffset(name, debits, commits + 1, ifOk(this::commit))));
        }

        private void commit() {
            isCommitting = true;
            producer.commit(ifOk(() -> {
                isCommitting = false;
                commits++;
                client.after(pauseMs, this::transfer);
            }));
        }

        private static Consumer<Status> ifOk(Runnable next) {
            return status -> {
                assertThat(status).isEqualTo(Status.OK);
                next.run();
            };
        }

        /** The number of transfers at a cut, by the debits, the credits and the offset. Records and markers alternate in the logs. */
        List<Long> transfers(RequestCutResponse cut) {
            List<Long> counts = new ArrayList<>();
            for (Partition partition : List.of(debits, credits)) {
                Mark mark = marks(cut, partition.topic()).getFirst();
                assertThat(mark.stableOffset()).isEqualTo(mark.endOffset() / 2 * 2);
                counts.add(mark.endOffset() / 2);
            }
            long[] committed = {0};
            new PackedOffsets(cut.offsets()).forEach((group, topicId, partition, offset, metadata, shared) -> {
                if (group.equals(name)) {
                    committed[0] = offset;
                }
            });
            counts.add(committed[0]);
            return counts;
        }
    }
}

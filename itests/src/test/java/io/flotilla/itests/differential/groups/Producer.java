package io.flotilla.itests.differential.groups;

import io.flotilla.itests.differential.client.Client;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** What a transactional producer remembers on one broker. */
final class Producer {
    /** No broker hands out this id. */
    static final long UNKNOWN_ID = 1L << 60;

    private static final int TIMEOUT_MS = 900_000;

    final String transactionalId;
    long id = UNKNOWN_ID;
    short epoch;
    /** Whether it mostly follows the second protocol (KIP-890). */
    final boolean v2;
    /** Whether the last EndTxn raised the epoch. */
    boolean endRaisedEpoch;
    /** The next sequence number, by epoch, topic id and partition. */
    final Map<String, Integer> sequences = new HashMap<>();

    /** How a request names a producer. */
    record Claim(String transactionalId, long id, short epoch) {}

    /** A sequence's producers, by transactional id. */
    record All(SortedMap<String, Producer> byId) {}

    private Producer(String transactionalId, boolean v2) {
        this.transactionalId = transactionalId;
        this.v2 = v2;
    }

    static Collection<Producer> all(Client client) {
        return state(client).values();
    }

    private static SortedMap<String, Producer> state(Client client) {
        return client.state(All.class, () -> new All(new TreeMap<>())).byId();
    }

    /** Draws one of two producers, which may have no id yet. */
    static Producer any(Client client) {
        boolean v2 = client.dice().chance(50);
        return state(client).computeIfAbsent(client.name(v2 ? "second" : "first"), id -> new Producer(id, v2));
    }

    /** Draws a producer, and gets it an id if need be. */
    static Producer usual(Client client) {
        Producer producer = any(client);
        if (producer.id == UNKNOWN_ID) {
            producer.initQuietly(client, producer.initRequest());
        }
        return producer;
    }

    InitProducerIdRequestData initRequest() {
        return new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(TIMEOUT_MS);
    }

    /** Repeats the request for as long as Kafka aborts the transaction in progress. */
    void initQuietly(Client client, InitProducerIdRequestData request) {
        client.await(
                "the producer has an id",
                () -> learn(client, client.quietly(request, InitProducerIdResponseData.class)));
    }

    boolean learn(Client client, InitProducerIdResponseData answer) {
        if (answer.errorCode() == 0) {
            id = answer.producerId();
            epoch = answer.producerEpoch();
            client.role(id, v2 ? "second" : "first");
        }
        return answer.errorCode() == 0;
    }

    Claim claim() {
        return new Claim(transactionalId, id, epoch);
    }

    /** Draws the true claim, or a stale or unknown one. */
    Claim claim(Client client) {
        return client.dice()
                .mostly(
                        claim(),
                        new Claim(transactionalId, id, (short) Math.abs(epoch - 1)),
                        new Claim(transactionalId, id, (short) Math.abs(epoch - 1)),
                        new Claim(transactionalId, id, (short) (epoch + 1)),
                        new Claim(transactionalId, UNKNOWN_ID, epoch),
                        new Claim(client.name("unknown"), id, epoch),
                        new Claim("", id, epoch));
    }

    /** Returns a version of the producer's protocol; rarely, any. */
    int version(Client client, ApiKeys api, int v2Since) {
        int version = client.version(api);
        int older = client.dice().between(api.oldestVersion(), v2Since - 1);
        return client.dice().mostly(v2 ? Math.max(version, v2Since) : older, version);
    }

    /** Returns the coordinator's name for the state. */
    String transactionState(Client client) {
        var request = new DescribeTransactionsRequestData().setTransactionalIds(List.of(transactionalId));
        return client.quietly(request, DescribeTransactionsResponseData.class)
                .transactionStates()
                .get(0)
                .transactionState();
    }

    void awaitMarkers(Client client) {
        client.await("the markers are written", () -> !transactionState(client).startsWith("Prepare"));
    }
}

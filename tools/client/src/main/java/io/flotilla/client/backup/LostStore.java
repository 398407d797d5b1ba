package io.flotilla.client.backup;

import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.DeclareStoreLostRequest;
import io.flotilla.wire.message.DeclareStoreLostResponse;
import java.util.SortedMap;

/** An object store in which no broker finds any of the cluster's objects. Methods throw {@link ClientException}. */
public final class LostStore {
    private final KafkaClient client;
    private final int broker;

    private LostStore(KafkaClient client, int broker) {
        this.client = client;
        this.broker = broker;
    }

    /** Asks every broker, and fails if one does not answer or finds objects: then only the others' share or URL is wrong. */
    public static LostStore find(KafkaClient client) {
        SortedMap<Integer, Boolean> isEmpty = client.brokers()
                .askAll(probe -> checked(client, probe.ask(new DeclareStoreLostRequest(true)))
                        .wasEmpty())
                .requireAll()
                .answers();
        isEmpty.forEach((id, empty) -> {
            if (!empty) {
                throw ClientException.fatal(
                        "the store is not lost: broker " + id + " finds this cluster's objects there");
            }
        });
        return new LostStore(client, isEmpty.firstKey());
    }

    /** Has the brokers use the store as it is. */
    public void accept() {
        checked(client, client.call(broker, new DeclareStoreLostRequest(false)));
    }

    private static DeclareStoreLostResponse checked(KafkaClient client, DeclareStoreLostResponse answer) {
        client.check(
                answer.errorCode(), "declaring the store lost", answer.errorMessage(), Operation.ALTER.onCluster());
        return answer;
    }
}

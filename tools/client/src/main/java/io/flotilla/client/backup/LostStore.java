package io.flotilla.client.backup;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeclareStoreLostRequest;
import io.flotilla.wire.message.DeclareStoreLostResponse;
import java.util.Iterator;
import java.util.Set;
import java.util.SortedMap;

/** An object store that no broker takes for the cluster's. Methods throw {@link ClientException}. */
public final class LostStore {
    private final KafkaClient client;
    private final Set<Integer> brokers;

    private LostStore(KafkaClient client, Set<Integer> brokers) {
        this.client = client;
        this.brokers = brokers;
    }

    /** Asks every broker, and fails if one does not answer or finds the mark: then only the others' share or URL is wrong. */
    public static LostStore find(KafkaClient client) {
        SortedMap<Integer, Boolean> isEmpty = client.brokers()
                .askAll(probe -> checked(client, probe.ask(new DeclareStoreLostRequest(true)))
                        .wasEmpty())
                .requireAll()
                .answers();
        isEmpty.forEach((id, empty) -> {
            if (!empty) {
                throw ClientException.fatal("the store is not lost: broker " + id + " finds this cluster's mark there");
            }
        });
        return new LostStore(client, isEmpty.keySet());
    }

    /** Has the brokers use the store as it is. */
    public void accept() {
        client.retry(() -> checked(client, askMetadataLeader()));
    }

    /** Clients are not told which broker leads the metadata. Returns the last refusal if none does. */
    private DeclareStoreLostResponse askMetadataLeader() {
        Iterator<Integer> ids = brokers.iterator();
        DeclareStoreLostResponse answer;
        do {
            answer = client.call(ids.next(), new DeclareStoreLostRequest(false));
        } while (answer.errorCode() == ErrorCode.NOT_CONTROLLER.code() && ids.hasNext());
        return answer;
    }

    private static DeclareStoreLostResponse checked(KafkaClient client, DeclareStoreLostResponse answer) {
        client.check(
                answer.errorCode(), "declaring the store lost", answer.errorMessage(), Operation.ALTER.onCluster());
        return answer;
    }
}

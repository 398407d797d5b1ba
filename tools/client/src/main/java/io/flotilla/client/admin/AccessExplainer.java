package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.ClusterFormat;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.ExplainAccessRequest;
import io.flotilla.wire.message.ExplainAccessResponse;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Asks a broker who the client is, and how it would decide on a right. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public final class AccessExplainer {
    private final KafkaClient client;
    private @Nullable ExplainAccessResponse self;

    public AccessExplainer(KafkaClient client) {
        this.client = client;
    }

    /** Returns the client's own principal, groups and address. Needs no right. */
    public ExplainAccessResponse self() {
        if (self == null) {
            self = explain(ExplainAccessRequest.builder().build());
        }
        return self;
    }

    public ExplainAccessResponse explain(ExplainAccessRequest request) {
        return client.retrying(() -> {
            ClusterFormat.require(client);
            ExplainAccessResponse response = client.call(request);
            client.check(
                    response.errorCode(), "explaining ACLs", response.errorMessage(), Operation.DESCRIBE.onCluster());
            return response;
        });
    }
}

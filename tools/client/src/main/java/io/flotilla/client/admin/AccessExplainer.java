package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.ApiVersionsRequest;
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
            requireSupport();
            ExplainAccessResponse response = client.call(request);
            client.check(
                    response.errorCode(), "explaining ACLs", response.errorMessage(), Operation.DESCRIBE.onCluster());
            return response;
        });
    }

    private void requireSupport() {
        ApiVersionsRequest request = ApiVersionsRequest.builder()
                .clientSoftwareName("flotilla")
                .clientSoftwareVersion("1")
                .build();
        if (client.call(request).supportedFeatures().stream()
                .noneMatch(feature -> feature.name().equals("flotilla.version")
                        && FormatGate.EXPLAIN_ACCESS.isOpenAt(feature.maxVersion()))) {
            throw ClientException.fatal("this broker cannot explain access: that needs a Flotilla newer than 0.3.0");
        }
    }
}

package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ExplainAccessRequest;
import io.flotilla.wire.message.ExplainAccessResponse;
import java.util.Optional;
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

    /** Returns a warning if an ACL for this principal would not match whom its author means. Never fails. */
    public Optional<String> warning(String principal) {
        if (principal.startsWith("User:Group:")) {
            return Optional.of(principal + " is a user; a group's principal starts with Group:");
        }
        return whyNobodyMatches(principal).map(reason -> "ACLs for " + principal + " match nobody: " + reason);
    }

    private Optional<String> whyNobodyMatches(String principal) {
        if (principal.startsWith("User:")) {
            return Optional.empty();
        }
        if (!principal.startsWith("Group:")) {
            return Optional.of("a principal starts with User: or Group:");
        }
        if (principal.equals("Group:*")) {
            return Optional.of("groups have no wildcard; User:* is everyone");
        }
        try {
            return Optional.ofNullable(self().groupsProblem());
        } catch (ClientException e) {
            // A broker that cannot say may be Kafka with a plugin for groups.
            return Optional.empty();
        }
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

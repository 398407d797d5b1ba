package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.ClusterRights;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterClientQuotasRequest;
import io.flotilla.wire.message.AlterClientQuotasRequest.Entity;
import io.flotilla.wire.message.AlterClientQuotasRequest.Op;
import io.flotilla.wire.message.AlterClientQuotasResponse;
import io.flotilla.wire.message.DescribeClientQuotasRequest;
import io.flotilla.wire.message.DescribeClientQuotasRequest.Component;
import io.flotilla.wire.message.DescribeClientQuotasResponse;
import io.flotilla.wire.message.DescribeOwnQuotasRequest;
import io.flotilla.wire.message.DescribeOwnQuotasResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Manages client quotas. An entity is a list of parts, and a part without a name is the default. Failures are {@link ClientException}s. */
@NullMarked
public final class Quotas {
    private static final byte MATCH_NAME = 0;
    private static final byte MATCH_DEFAULT = 1;

    private final KafkaClient client;

    public Quotas(KafkaClient client) {
        this.client = client;
    }

    /**
     * Returns the quotas of the entities that have these parts.
     *
     * @param exactly whether to leave out entities that have further parts
     */
    public List<DescribeClientQuotasResponse.Entry> list(List<Entity> entity, boolean exactly) {
        List<Component> components = entity.stream()
                .map(part -> new Component(
                        part.entityType(), part.entityName() == null ? MATCH_DEFAULT : MATCH_NAME, part.entityName()))
                .toList();
        return client.retrying(() -> {
            DescribeClientQuotasResponse response = client.call(new DescribeClientQuotasRequest(components, exactly));
            client.check(
                    response.errorCode(),
                    "listing quotas",
                    response.errorMessage(),
                    Operation.DESCRIBE_CONFIGS.onCluster());
            return response.entries();
        });
    }

    /**
     * The result of {@link #visible}.
     *
     * @param onlyOwn whether it has only the quotas that can limit the user
     */
    public record Visible(List<DescribeClientQuotasResponse.Entry> entries, boolean onlyOwn) {}

    /** Like {@link #list}, but a user who may not list quotas gets those that can limit it, unless it asks for someone else's. */
    public Visible visible(List<Entity> entity) {
        boolean mayBeOwn = entity.stream()
                .allMatch(part -> part.entityName() != null
                        && (part.entityType().equals("client-id")
                                || (part.entityType().equals("user")
                                        && part.entityName().equals(client.user()))));
        if (!mayBeOwn || client.retrying(() -> ClusterRights.mayDescribeConfigs(client))) {
            return new Visible(list(entity, false), false);
        }
        String clientId = entity.stream()
                .filter(part -> part.entityType().equals("client-id"))
                .map(Entity::entityName)
                .findFirst()
                .orElse("");
        return own(clientId)
                .filter(own -> !own.mayDescribeAll())
                .map(own -> new Visible(own.quotas().stream().map(Quotas::entry).toList(), true))
                .orElseGet(() -> new Visible(list(entity, false), false));
    }

    /** Empty from Kafka, which closes the connection. */
    private Optional<DescribeOwnQuotasResponse> own(String clientId) {
        try {
            DescribeOwnQuotasResponse response = client.call(new DescribeOwnQuotasRequest(clientId));
            return Optional.of(response).filter(own -> own.errorCode() == ErrorCode.NONE.code());
        } catch (ClientException e) {
            return Optional.empty();
        }
    }

    private static DescribeClientQuotasResponse.Entry entry(DescribeOwnQuotasResponse.Quota quota) {
        return new DescribeClientQuotasResponse.Entry(
                Stream.of(part("user", quota.user()), part("client-id", quota.clientId()), part("ip", quota.ip()))
                        .flatMap(Optional::stream)
                        .toList(),
                List.of(new DescribeClientQuotasResponse.Value(quota.key(), quota.value())));
    }

    private static Optional<DescribeClientQuotasResponse.Entity> part(String type, @Nullable String name) {
        return Optional.ofNullable(name)
                .map(given -> new DescribeClientQuotasResponse.Entity(type, given.isEmpty() ? null : given));
    }

    /** Sets and removes quotas of one entity. */
    public void alter(List<Entity> entity, List<Op> changes) {
        alter(entity, changes, false);
    }

    /** Changes quotas, or only has the cluster check that it could. */
    public void alter(List<Entity> entity, List<Op> changes, boolean validateOnly) {
        AlterClientQuotasRequest request = new AlterClientQuotasRequest(
                List.of(new AlterClientQuotasRequest.Entry(entity, changes)), validateOnly);
        client.retrying(() -> {
            AlterClientQuotasResponse response = client.call(request);
            response.entries()
                    .forEach(each -> client.check(
                            each.errorCode(),
                            "changing quotas",
                            each.errorMessage(),
                            Operation.ALTER_CONFIGS.onCluster()));
            return response;
        });
    }
}

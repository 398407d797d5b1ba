package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.AlterClientQuotasRequest;
import io.flotilla.wire.message.AlterClientQuotasRequest.Entity;
import io.flotilla.wire.message.AlterClientQuotasRequest.Op;
import io.flotilla.wire.message.AlterClientQuotasResponse;
import io.flotilla.wire.message.DescribeClientQuotasRequest;
import io.flotilla.wire.message.DescribeClientQuotasRequest.Component;
import io.flotilla.wire.message.DescribeClientQuotasResponse;
import java.util.List;
import org.jspecify.annotations.NullMarked;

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

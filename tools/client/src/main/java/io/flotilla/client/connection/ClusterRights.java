package io.flotilla.client.connection;

import io.flotilla.client.ClientException;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.DescribeClusterRequest;
import org.jspecify.annotations.NullMarked;

/**
 * Asks what the user may do on the cluster, which leaves no denial in the audit log. Brokers report no right to a user who may not
 * describe the cluster. Methods throw {@link ClientException} if no broker answers.
 */
@NullMarked
public final class ClusterRights {
    // The bits among authorized operations.
    private static final int DESCRIBE = 1 << 8;
    private static final int DESCRIBE_CONFIGS = 1 << 10;

    private ClusterRights() {}

    public static boolean mayDescribe(KafkaClient client) {
        return (operations(client) & DESCRIBE) != 0;
    }

    public static boolean mayDescribeConfigs(KafkaClient client) {
        return (operations(client) & DESCRIBE_CONFIGS) != 0;
    }

    /** Kafka before 2.8 cannot tell, so every right counts as given there. */
    private static int operations(KafkaClient client) {
        DescribeClusterRequest request = DescribeClusterRequest.builder()
                .includeClusterAuthorizedOperations(true)
                .build();
        return client.anyConnection().offers(ApiKey.DESCRIBE_CLUSTER)
                ? client.call(request).clusterAuthorizedOperations()
                : -1;
    }
}

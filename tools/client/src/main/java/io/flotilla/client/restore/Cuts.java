package io.flotilla.client.restore;

import static io.flotilla.wire.message.Message.ZERO_UUID;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeCutRequest;
import io.flotilla.wire.message.DescribeCutResponse;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Asks for the last cut at or before a time. */
@NullMarked
final class Cuts {
    /** Stands for the cluster that answers. */
    static final Source OWN = new Source("", ZERO_UUID);

    private Cuts() {}

    /**
     * Throws {@link ClientException} if the store has no such cut.
     *
     * @param acceptOld take it although it is much older than the time
     * @param groups whose offsets to return
     */
    static DescribeCutResponse before(
            KafkaClient client,
            Source source,
            Instant time,
            boolean acceptOld,
            List<String> groups,
            Consumer<String> show) {
        DescribeCutRequest request = DescribeCutRequest.builder()
                .clusterId(source.clusterId())
                .backupId(source.backupId())
                .untilMs(time.toEpochMilli())
                .acceptOld(acceptOld)
                .groups(groups)
                .build();
        return LongRequests.call(client, request, DescribeCutResponse::progress, show, response -> {
            // The broker does not name the topics, so no command can grant the rights.
            if (response.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()) {
                throw ClientException.fatal(response.errorMessage() + ".\nNothing was restored.");
            }
            RestoreErrors.check(client, response.errorCode(), "choosing the cut", response.errorMessage());
        });
    }
}

package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.GroupSummary;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.HasOtherReadersRequest;
import io.flotilla.wire.message.HasOtherReadersResponse;
import java.util.List;
import java.util.Optional;

/** Finds out whether other readers would get the jobs that a redrive writes to a topic. */
final class OtherReaders {
    private OtherReaders() {}

    /** Returns a sentence without its period, or nothing if nobody else reads the topic. Names only groups that the user may describe. */
    static Optional<String> of(KafkaClient client, String group, String topic) {
        Groups groups = new Groups(client);
        Groups.Readers readers = groups.readers(new Topics(client).describe(topic));
        List<String> others = readers.known().items().stream()
                .map(GroupSummary::id)
                .filter(id -> !id.equals(group))
                .toList();
        if (!others.isEmpty()) {
            return Optional.of(
                    "Other groups read " + topic + " and would get these jobs too: " + String.join(", ", others));
        }
        if (hasNoOther(client, group, topic).orElseGet(() -> readers.sawAll() && groups.listsAll())) {
            return Optional.empty();
        }
        return Optional.of("Groups that you cannot see, or readers without a group, may read " + topic
                + ", and would get these jobs too");
    }

    /** Returns nothing if the brokers cannot tell. */
    private static Optional<Boolean> hasNoOther(KafkaClient client, String group, String topic) {
        HasOtherReadersResponse response;
        try {
            response = client.call(new HasOtherReadersRequest(group, topic));
        } catch (ClientException e) {
            // An older release does not know the request.
            return Optional.empty();
        }
        if (response.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()) {
            // Without WRITE, the redrive cannot repeat anything, and its failure names the right.
            return Optional.of(true);
        }
        return response.errorCode() == ErrorCode.NONE.code() ? Optional.of(!response.found()) : Optional.empty();
    }
}

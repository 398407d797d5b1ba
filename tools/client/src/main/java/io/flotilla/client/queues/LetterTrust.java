package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Acls;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.queues.DeadLetterReader.Letter;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.DeleteAclsRequest.Filter;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which letters a redrive believes. Any writer of a named dead-letter topic can make up a letter, and the redrive would write its
 * job with the rights of another user. For one thread.
 */
final class LetterTrust {
    private static final byte ANY = 1;

    /** Matches no ACL. */
    private static final Filter NO_ACL = new Filter(ANY, "", ANY, "", null, ANY, ANY);

    private final KafkaClient client;
    private final @Nullable Set<String> topicsRead;
    private final @Nullable String target;

    /** Null until a letter needs it. */
    private @Nullable Boolean hasAcls;

    /**
     * @param groupStarts null if the user may not describe the group
     * @param target the topic that the user named, if any
     */
    LetterTrust(KafkaClient client, @Nullable Map<TopicPartition, Long> groupStarts, @Nullable String target) {
        this.client = client;
        this.topicsRead = groupStarts == null
                ? null
                : groupStarts.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        this.target = target;
    }

    /** Whether a broker wrote the letter, or its author could have written the job itself because the cluster has no ACLs. */
    boolean believes(Letter letter) {
        if (letter.byBroker()) {
            return true;
        }
        if (hasAcls == null) {
            hasAcls = readHasAcls();
        }
        return !hasAcls;
    }

    private boolean readHasAcls() {
        // Asking without the right would put a denial into the audit log.
        if (!new Groups(client).listsAll()) {
            return true;
        }
        try {
            new Acls(client).list(NO_ACL);
            return true;
        } catch (ClientException e) {
            if (e.error() != ErrorCode.SECURITY_DISABLED) {
                throw e;
            }
            return false;
        }
    }

    /** Whether the redrive may read or write the letter's topic: the group must have read it, or the user must have named it. */
    boolean mayFollow(DeadLetter letter) {
        String topic = letter.origin().partition().topic();
        return topicsRead == null
                || topicsRead.contains(topic)
                || topic.equals(target)
                || BuiltInDeadLetterTopic.parse(letter.partition().topic())
                        .filter(builtIn -> builtIn.source().equals(topic))
                        .isPresent();
    }

    /** False if {@link #mayFollow} can check nothing. */
    boolean knowsTopicsRead() {
        return topicsRead != null;
    }
}

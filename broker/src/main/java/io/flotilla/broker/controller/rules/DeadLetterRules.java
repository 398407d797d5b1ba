package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.DeadLetterTopics;
import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.properties.ShareProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.acl.StoredRequester;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Who may give a group which dead-letter topic. The broker writes the letters for whoever chose the topic, so that user needs the rights
 * to do the same by hand. Clients read the missing right from a denial that ends in {@code needs OPERATION on TYPE 'NAME'}.
 *
 * @param sourceTopics by group, the ids of the topics that it has read; lacks a group whose coordinator did not answer
 */
@NullMarked
public record DeadLetterRules(
        MetadataState state, ConfigLayers layers, Permissions sender, Map<String, Set<UUID>> sourceTopics) {
    private static final String COPYING =
            "Copying records into dead letters, which " + GroupKeys.DEAD_LETTER_COPY.name() + "=false turns off,";

    /**
     * Turns copies on in {@code after} if a user names a dead-letter topic and does not decide about them. The key's own default stays
     * false, because nobody has checked who reads a topic that an earlier release accepted without copies.
     */
    public void copyByDefault(Map<String, String> before, Map<String, String> after) {
        String name = GroupKeys.DEAD_LETTER_TOPIC.value(after, layers);
        String copy = GroupKeys.DEAD_LETTER_COPY.name();
        boolean renamed = !name.equals(GroupKeys.DEAD_LETTER_TOPIC.value(before, layers));
        if (!name.isEmpty() && (renamed || before.containsKey(copy))) {
            after.putIfAbsent(copy, "true");
        }
    }

    /**
     * Checks settings that {@link ConfigRules} accepted, and throws {@link Refusal}. Only a new topic and the start of copying count, so
     * that stored settings block no other change.
     */
    public void check(String group, Map<String, String> before, Map<String, String> after) {
        String name = GroupKeys.DEAD_LETTER_TOPIC.value(after, layers);
        boolean renamed = !name.equals(GroupKeys.DEAD_LETTER_TOPIC.value(before, layers));
        boolean copies = GroupKeys.DEAD_LETTER_COPY.value(after, layers);
        boolean startsCopying = copies && !GroupKeys.DEAD_LETTER_COPY.value(before, layers);
        if (name.isEmpty() || !(renamed || startsCopying)) {
            return;
        }
        authorizeWriting(name);
        if (copies && !sender.isUnlimited()) {
            authorizeCopying(group);
        }
        if (renamed) {
            requireFit(name);
        }
    }

    /**
     * Notes in {@code after} who has asked for copies, so that they stop with that user's rights. Throws {@link Refusal}.
     *
     * @param verbatim whether the settings come from a backup, which has their author, or from a mirror link, which knows none
     */
    public void recordAuthor(Map<String, String> before, Map<String, String> after, boolean verbatim) {
        String key = GroupKeys.DEAD_LETTER_AUTHOR.name();
        String earlier = before.get(key);
        if (after.containsKey(key) && !after.get(key).equals(earlier)) {
            if (verbatim) {
                return;
            }
            throw new Refusal(ErrorCode.INVALID_CONFIG, "Only brokers set " + key);
        }
        after.remove(key);
        String target = copyTarget(after);
        if (target.isEmpty()) {
            return;
        }
        if (target.equals(copyTarget(before))) {
            after.compute(key, (_, _) -> earlier);
        } else if (!verbatim
                && layers.value(AuthorizerProperties.AUTHORIZER) != null
                && FormatGate.LETTERS_FOLLOW_JOBS.isOpenAt(state.features.formatVersion())) {
            after.put(key, StoredRequester.format(sender.requester()));
        }
    }

    /** Returns the topic that gets copies, or an empty text. */
    private String copyTarget(Map<String, String> group) {
        return GroupKeys.DEAD_LETTER_COPY.value(group, layers) ? GroupKeys.DEAD_LETTER_TOPIC.value(group, layers) : "";
    }

    private void authorizeWriting(String topic) {
        if (!sender.check(Operation.WRITE, ResourceType.TOPIC, topic)) {
            throw new Refusal(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED, "Sending dead letters needs WRITE on topic '" + topic + "'");
        }
        if (!state.topicsByName.containsKey(topic)
                && layers.value(ShareProperties.DEAD_LETTER_AUTO_CREATE)
                && !sender.checkCreateTopic(topic)) {
            throw new Refusal(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    "Creating the dead-letter topic needs CREATE on topic '" + topic + "'");
        }
    }

    /** The right on the group stands for the topics that it has yet to read. */
    private void authorizeCopying(String group) {
        if (!sender.check(Operation.READ, ResourceType.GROUP, group)) {
            throw new Refusal(ErrorCode.GROUP_AUTHORIZATION_FAILED, COPYING + " needs READ on group '" + group + "'");
        }
        Set<UUID> ids = sourceTopics.get(group);
        if (ids == null) {
            throw new Refusal(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE,
                    "The share coordinator did not say which topics the group reads; try again");
        }
        for (UUID id : ids) {
            TopicInfo topic = state.topicsById.get(id);
            if (topic != null && !sender.check(Operation.READ, ResourceType.TOPIC, topic.name())) {
                throw new Refusal(
                        ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                        COPYING + " needs READ on "
                                + (sender.has(Operation.DESCRIBE, ResourceType.TOPIC, topic.name())
                                        ? "topic '" + topic.name() + "'"
                                        : "every topic that the group reads"));
            }
        }
    }

    private void requireFit(String name) {
        TopicInfo topic = state.topicsByName.get(name);
        String problem = DeadLetterTopics.problem(
                name, topic == null ? null : topic.configs(), layers, state.features.formatVersion());
        if (problem != null) {
            throw new Refusal(ErrorCode.INVALID_CONFIG, "Topic '" + name + "' cannot take dead letters: " + problem);
        }
    }
}

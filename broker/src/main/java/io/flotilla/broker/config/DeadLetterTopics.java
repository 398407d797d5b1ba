package io.flotilla.broker.config;

import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.config.properties.ShareProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.broker.config.read.Setting;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Which topics take dead letters. Consumers need no right on such a topic, so two guards keep them from writing to just any topic this
 * way: the prefix of its name, and a setting of the topic itself. With ACLs, the rights of whoever names the topic replace the default
 * prefix, which would lie outside every team's own names.
 */
@NullMarked
public final class DeadLetterTopics {
    /** No dead letter is smaller: its batch header and its own headers take this much. */
    private static final int MIN_LETTER_BYTES = 230;

    private DeadLetterTopics() {}

    /**
     * Returns why a topic can take no dead letter at all, or null.
     *
     * @param configs what is set on the topic; null if it does not exist yet
     */
    public static @Nullable String problem(
            String topic, @Nullable Map<String, String> configs, ConfigLayers layers, int formatVersion) {
        if (BuiltInDeadLetterTopic.includes(topic)) {
            FormatGate builtIn = FormatGate.BUILT_IN_DEAD_LETTERS;
            return builtIn.isOpenAt(formatVersion)
                    ? null
                    : "it needs flotilla.version " + builtIn.since()
                            + "; finish the upgrade, or name a dead-letter topic";
        }
        Setting prefix = layers.settings(ShareProperties.DEAD_LETTER_PREFIX).get(0);
        boolean aclsDecide =
                prefix.source() == ConfigSource.DEFAULT_CONFIG && layers.value(AuthorizerProperties.AUTHORIZER) != null;
        String start = layers.value(ShareProperties.DEAD_LETTER_PREFIX);
        if (!topic.startsWith(start) && !aclsDecide) {
            return "its name must start with '" + start + "' (" + prefix.name() + ")";
        }
        if (configs == null) {
            return null;
        }
        if (!TopicProperties.DEAD_LETTERS.value(configs, layers)) {
            return "the topic needs " + TopicProperties.DEAD_LETTERS.name() + "=true";
        }
        int maxBytes = TopicProperties.MAX_MESSAGE_BYTES.value(configs, layers);
        return maxBytes < MIN_LETTER_BYTES
                ? "no dead letter fits into its max.message.bytes=" + maxBytes + "; raise it to 1024 or more"
                : null;
    }
}

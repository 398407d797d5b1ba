package io.flotilla.broker.config;

import io.flotilla.broker.config.properties.UnlistedTopicProperties;
import io.flotilla.wire.message.RefusalPhrases;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The topic setting with which a standby's link makes its former primary refuse producers. Only the topic's own value counts. */
@NullMarked
public final class ClosedTopic {
    public static final String NAME = UnlistedTopicProperties.CLOSED.name();

    private ClosedTopic() {}

    /** Whether a topic with these settings of its own is closed. */
    public static boolean isClosed(Map<String, String> configs) {
        return Boolean.parseBoolean(configs.getOrDefault(NAME, "false").trim());
    }

    /** Says that a topic is closed, and how to go on. */
    public static String refusal(String topic) {
        return "Topic " + topic + " is closed " + RefusalPhrases.REFUSES_WRITES
                + ", because a standby has taken it over. Write to the standby, or run `flotilla mirror reopen` here";
    }
}

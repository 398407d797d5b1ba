package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.ValueType;
import org.jspecify.annotations.NullMarked;

/** The properties of delivery to share groups that no group can override. */
@NullMarked
public final class ShareProperties {
    static final Section SECTION = new Section();

    public static final Property<Integer> MAX_SESSIONS = SECTION.integer("group.share.max.share.sessions")
            .range(1, Integer.MAX_VALUE)
            .byDefault("2000")
            .doc(
                    "Share sessions on this broker. A share consumer has one on each broker that leads one of its partitions.");

    public static final Property<String> DEAD_LETTER_PREFIX = SECTION.parsed(
                    "errors.deadletterqueue.topic.name.prefix", ValueType.STRING, "any text", text -> text)
            .byDefault("dlq.")
            .changeable()
            .doc(
                    "Share groups write dead letters only to topics whose name starts with this. Empty allows any name, and so does the default while ACLs are on.");

    public static final Property<Boolean> DEAD_LETTER_AUTO_CREATE = SECTION.bool(
                    "errors.deadletterqueue.auto.create.topics.enable")
            .byDefault("false")
            .changeable()
            .doc("Create a share group's dead-letter topic when its first dead letter is due.");

    private ShareProperties() {}
}

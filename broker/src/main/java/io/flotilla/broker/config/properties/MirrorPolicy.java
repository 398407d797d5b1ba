package io.flotilla.broker.config.properties;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a mirror link does with a setting of the source's topic. Every {@link TopicProperty} chooses one. */
@NullMarked
public enum MirrorPolicy {
    /** Copies even the source's default. For settings that decide which records exist, or which a producer may write. */
    ALWAYS,
    /** Copies the topic's own value, and resets the mirror's if the topic has none. */
    IF_SET,
    /** Copies the topic's own value, and otherwise leaves the setting to the operator, who may need small segments for tiering. */
    LAYOUT,
    /** Switches the setting on where the operator has not decided, and never off. */
    PROTECTION,

    OWN_TIERING("each cluster has its own tiered storage"),
    OWN_RACKS("each cluster has its own racks"),
    OWN_TABLES("each cluster writes its own tables"),
    OWN_DURABILITY("it concerns the source's replicas; here a majority syncs every record"),
    OWN_VALIDATION("validation needs the schemas in this cluster's registry"),
    OWN_FAILOVER("it closes only the cluster that a standby has replaced"),
    NO_EFFECT("it has no effect in Flotilla");

    private final @Nullable String whyNotCopied;

    MirrorPolicy() {
        this.whyNotCopied = null;
    }

    MirrorPolicy(String whyNotCopied) {
        this.whyNotCopied = whyNotCopied;
    }

    /** Returns a clause for operators; null if the link copies the setting. */
    public @Nullable String whyNotCopied() {
        return whyNotCopied;
    }

    /** Whether a mirror has the setting only if its link copies it. */
    public boolean followsSource() {
        return this == ALWAYS || this == IF_SET || this == OWN_FAILOVER;
    }
}

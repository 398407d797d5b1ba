package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.SchemasTopic;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.RefusalPhrases;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Who may give which topic an Iceberg table. Methods take settings that {@link ConfigRules} accepted, and throw {@link Refusal}. */
@NullMarked
public final class IcebergRules {
    public static final String NEEDS_READ = RefusalPhrases.TABLE_NEEDS_READ + ", so they need READ on the topic";

    private IcebergRules() {}

    public static boolean exports(CreateTopicsRequest.Topic topic) {
        return topic.configs().stream().anyMatch(config -> IcebergTopic.exports(config.name(), config.value()));
    }

    /** Whether the sender may create a topic with these unchecked settings. A denial goes to the audit log. */
    public static boolean mayExport(Permissions sender, CreateTopicsRequest.Topic topic) {
        return !exports(topic) || sender.check(Operation.READ, ResourceType.TOPIC, topic.name());
    }

    /** Checks a change. Naming a table counts even while the mode is off: whoever turns it on later may not notice the name. */
    public static void authorize(
            Permissions sender, String topic, Map<String, String> before, Map<String, String> after) {
        IcebergTopic old = IcebergTopic.of(before);
        IcebergTopic next = IcebergTopic.of(after);
        boolean redirected = !next.table().equals(old.table());
        boolean exports = next.isOn()
                ? redirected || next.mode() != old.mode()
                : redirected && !next.table().isEmpty();
        if (exports && !sender.check(Operation.READ, ResourceType.TOPIC, topic)) {
            throw new Refusal(ErrorCode.TOPIC_AUTHORIZATION_FAILED, NEEDS_READ);
        }
    }

    /** Checks only a change of the mode, so that a broker without a catalog blocks no other setting. */
    public static void requireSupport(
            MetadataState state, String topic, Map<String, String> before, Map<String, String> after) {
        IcebergTopic next = IcebergTopic.of(after);
        if (!next.isOn() || next.mode() == IcebergTopic.of(before).mode()) {
            return;
        }
        if (TopicNames.isInternal(topic) || SchemasTopic.isReserved(topic, state.featureSupport.values())) {
            throw new Refusal(
                    ErrorCode.INVALID_CONFIG, "Topic '" + topic + "' is internal, and cannot have an Iceberg table");
        }
        List<Integer> without = ValidationRules.brokersWithout(state, FeatureSupport::writesTables);
        if (!without.isEmpty()) {
            throw new Refusal(
                    ErrorCode.INVALID_CONFIG,
                    "iceberg.mode needs a catalog on every broker, and there is none on " + without
                            + ". Set iceberg.catalog.uri there and restart. The test kit cannot write tables");
        }
        if (next.mode() == IcebergTopic.Mode.SCHEMA) {
            ValidationRules.requireRegistry(state, "iceberg.mode=schema");
        }
    }
}

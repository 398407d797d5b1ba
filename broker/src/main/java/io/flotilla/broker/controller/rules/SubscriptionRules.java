package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.telemetry.subscription.Subscription;
import io.flotilla.wire.frame.ErrorCode;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;
import org.pcollections.TreePMap;

/** Which subscriptions to client metrics are accepted. Each method may throw {@link Refusal}. Made for one request. */
@NullMarked
public final class SubscriptionRules {
    /** Brokers match every new client against each of them. */
    public static final int MAX_SUBSCRIPTIONS = 256;

    private final MetadataState state;
    /** The subscriptions that this request has added so far, which the state lacks. */
    private int added;

    public SubscriptionRules(MetadataState state) {
        this.state = state;
    }

    /** Returns the settings of a subscription that is about to change; empty if it is new. */
    public SortedMap<String, String> current(String name) {
        if (name.isEmpty()) {
            throw new Refusal(ErrorCode.INVALID_REQUEST, "The name of a subscription must not be empty");
        }
        return state.clientMetrics.getOrDefault(name, TreePMap.empty());
    }

    /** Checks everything that is to be set on one subscription, and that the cluster can take it. */
    public void check(String name, SortedMap<String, String> settings) {
        try {
            new Subscription(settings);
        } catch (Subscription.InvalidException e) {
            throw new Refusal(e.error(), e.getMessage());
        }
        boolean isNew = !settings.isEmpty() && !state.clientMetrics.containsKey(name);
        if (isNew && state.clientMetrics.size() + ++added > MAX_SUBSCRIPTIONS) {
            throw new Refusal(
                    ErrorCode.POLICY_VIOLATION,
                    "A cluster may have at most %d subscriptions to client metrics; delete one first"
                            .formatted(MAX_SUBSCRIPTIONS));
        }
    }

    static Property<?> property(String name) {
        Property<?> property = Subscription.property(name);
        if (property == null) {
            throw new Refusal(ErrorCode.INVALID_CONFIG, Subscription.unknown(name));
        }
        return property;
    }
}

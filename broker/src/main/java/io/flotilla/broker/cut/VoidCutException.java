package io.flotilla.broker.cut;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Says why an attempt gives no cut, in words for the operator. */
final class VoidCutException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final @Nullable String topic;
    private final String reason;

    VoidCutException(String reason) {
        super(reason, null, false, false);
        this.topic = null;
        this.reason = reason;
    }

    /** @param reason what follows the partition's name */
    VoidCutException(String topic, int partition, String reason) {
        super(topic + "-" + partition + " " + reason, null, false, false);
        this.topic = topic;
        this.reason = reason;
    }

    /** The message for a reader who may know only some topics. */
    String describe(Predicate<String> mayKnow) {
        return topic == null || mayKnow.test(topic) ? String.valueOf(getMessage()) : "a partition " + reason;
    }
}

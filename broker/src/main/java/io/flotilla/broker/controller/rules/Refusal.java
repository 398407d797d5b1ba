package io.flotilla.broker.controller.rules;

import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.broker.quota.MutationQuota;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;

/** Why one thing a request asked for is not done; the rest of the request goes on. Carries no stack trace. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode error;

    /** @param message what was wrong and what is allowed, for the user */
    public Refusal(ErrorCode error, String message) {
        super(message, null, false, false);
        this.error = error;
    }

    /** Charges a change of partitions, or throws the refusal that clients retry after the response's throttle time. */
    public static void unlessWithin(MutationQuota quota, int partitions) {
        if (!quota.tryCharge(partitions)) {
            throw new Refusal(
                    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                    "The client is over its controller_mutation_rate; retry in " + quota.throttleTimeMs() + " ms");
        }
    }

    public short code() {
        return error.code();
    }

    /** Refuses a setting that brokers of an older format would ignore. */
    public static void unlessFormat(String setting, FormatGate gate, FeatureLevels features) {
        if (!features.allows(gate)) {
            throw new Refusal(
                    ErrorCode.INVALID_CONFIG,
                    "%s needs flotilla.version %d, and the cluster is at %d. Upgrade every broker, and raise the feature levels"
                            .formatted(setting, gate.since(), features.formatVersion()));
        }
    }
}

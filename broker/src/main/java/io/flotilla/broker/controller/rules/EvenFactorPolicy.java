package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.wire.frame.ErrorCode;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The values of {@code even.replication.factor.policy}. A partition needs a majority of its replicas, so an even number of them
 * survives no more failures than one fewer.
 */
@NullMarked
public enum EvenFactorPolicy {
    ACCEPT,
    ROUND_UP,
    REFUSE;

    private static final Logger LOG = LoggerFactory.getLogger(EvenFactorPolicy.class);

    public static EvenFactorPolicy of(BrokerConfig config) {
        String value = config.get(BrokerProperties.EVEN_FACTOR_POLICY);
        return valueOf(value.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    /**
     * Returns the replication factor of a new topic whose replicas the controller places.
     *
     * @param internal whether brokers need the topic themselves; such a topic is never refused
     * @param brokers how many are registered
     * @throws Refusal if the policy allows no factor
     */
    public int factor(int requested, boolean internal, int brokers) {
        if (!isEven(requested) || requested > brokers) {
            return requested;
        }
        if (this == ROUND_UP && requested < brokers) {
            return requested + 1;
        }
        if (this == ROUND_UP && !internal) {
            throw new Refusal(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "%s=round-up makes replication factor %d into %d, but only %d brokers are registered; ask for %d or add a broker"
                            .formatted(
                                    BrokerProperties.EVEN_FACTOR_POLICY.name(),
                                    requested,
                                    requested + 1,
                                    brokers,
                                    requested - 1));
        }
        check(requested, internal);
        return requested;
    }

    /**
     * Checks a number of replicas that cannot be rounded up, because the request lists their brokers.
     *
     * @throws Refusal if the policy does not allow it
     */
    public void check(int factor, boolean internal) {
        if (this == REFUSE && isEven(factor) && !internal) {
            throw new Refusal(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    ("Replication factor %d is refused by %s=refuse: a partition needs a majority of its replicas, so %d survive no"
                                    + " more failures than %d. Use %d or %d")
                            .formatted(
                                    factor,
                                    BrokerProperties.EVEN_FACTOR_POLICY.name(),
                                    factor,
                                    factor - 1,
                                    factor - 1,
                                    factor + 1));
        }
    }

    /** Logs that a topic or partition with this many replicas survives no failure, if it has two. */
    public static void warnOfTwo(String name, int factor) {
        if (factor == 2) {
            LOG.warn(
                    "{} has 2 replicas and is unavailable while either broker is down, because a partition needs a majority of its"
                            + " replicas. Use 3 replicas to survive a failure; see {}",
                    name,
                    BrokerProperties.EVEN_FACTOR_POLICY.name());
        }
    }

    private static boolean isEven(int factor) {
        return factor > 0 && factor % 2 == 0;
    }
}

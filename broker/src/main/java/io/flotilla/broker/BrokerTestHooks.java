package io.flotilla.broker;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.Rules;
import org.jspecify.annotations.NullMarked;

/** The entry point of the simulator and of tests that check the checkers. Not an API: applications use {@link Broker#start}. */
@NullMarked
public final class BrokerTestHooks {
    private BrokerTestHooks() {}

    /**
     * Starts a broker on the given ports, without its HTTP endpoint. The caller owns the environment.
     *
     * @param rules {@link Rules#ALL}, unless a test breaks a safety rule on purpose
     * @throws StartException when the broker cannot start
     */
    public static Broker start(BrokerConfig config, Environment environment, Metrics metrics, Rules rules)
            throws StartException {
        return Broker.start(config, environment, metrics, rules, false, () -> {});
    }
}

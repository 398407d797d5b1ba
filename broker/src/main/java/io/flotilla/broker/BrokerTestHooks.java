package io.flotilla.broker;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.request.ControllerClient;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** The entry point of the simulator, of the test kit and of tests that check the checkers. Not an API: applications use {@link Broker#start}. */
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

    /**
     * Starts a broker on the given ports, with its HTTP endpoint on a real socket. The caller owns the environment.
     *
     * @throws StartException when the broker cannot start
     */
    public static Broker startWithHttp(BrokerConfig config, Environment environment, Metrics metrics)
            throws StartException {
        return Broker.start(config, environment, metrics, Rules.ALL, true, () -> {});
    }

    /** Like {@link Broker#stop}, but hands no leadership over. */
    public static CompletableFuture<Void> stopAtOnce(Broker broker) {
        return broker.stop(false);
    }

    /** Returns the client by which a broker sends requests of its own, with a broker's rights. */
    public static ControllerClient client(Broker broker) {
        return broker.controller();
    }
}

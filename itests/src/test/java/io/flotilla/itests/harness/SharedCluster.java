package io.flotilla.itests.harness;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Broker processes for all test classes that do them no harm. They start on first use and end with the JVM. A test takes the cluster of
 * three as a parameter, {@link ProcessCluster} or {@link Clients}, or it takes the {@link FeatureBroker}. After each class the brokers'
 * logs must be free of leaks and errors.
 */
public final class SharedCluster implements ParameterResolver, AfterAllCallback {
    private static final Map<String, String> PROPERTIES = Map.of(
            // Otherwise one test's topics make the balancer move the replicas and leaders that another test is
            // checking.
            "auto.replica.rebalance.enable",
            "false",
            "group.consumer.heartbeat.interval.ms",
            "500",
            "group.share.heartbeat.interval.ms",
            "500",
            "group.streams.heartbeat.interval.ms",
            "500",
            "share.coordinator.state.topic.num.partitions",
            "5",
            "transaction.state.log.num.partitions",
            "5");

    /** With Kafka's defaults, short-lived clients spend most of their time in these two waits. */
    private static final Map<String, Object> CLIENT_SETTINGS = Map.of("fetch.max.wait.ms", 100, "retry.backoff.ms", 20);

    /** Not in JUnit's store: with several test JVMs, Maven runs each class by itself, and JUnit closes the store after each. */
    private static ProcessCluster started;

    private static FeatureBroker featureBroker;

    private static synchronized ProcessCluster cluster() {
        if (started == null) {
            started = ProcessCluster.start(3, TestDirectory.empty("shared"), PROPERTIES);
            Runtime.getRuntime().addShutdownHook(new Thread(started::close));
        }
        return started;
    }

    private static synchronized FeatureBroker featureBroker() {
        if (featureBroker == null) {
            featureBroker = new FeatureBroker(cluster().bootstrap());
            Runtime.getRuntime().addShutdownHook(new Thread(featureBroker.cluster()::close));
        }
        return featureBroker;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == ProcessCluster.class || type == Clients.class || type == FeatureBroker.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        if (type == FeatureBroker.class) {
            return featureBroker();
        }
        return type == Clients.class ? new Clients(cluster().bootstrap(), CLIENT_SETTINGS) : cluster();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (started != null) {
            started.assertLogsClean();
        }
        if (featureBroker != null) {
            featureBroker.cluster().brokers().assertLogsClean();
        }
    }
}

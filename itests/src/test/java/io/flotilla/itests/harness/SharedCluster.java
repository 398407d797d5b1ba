package io.flotilla.itests.harness;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * One cluster of three for all test classes that do it no harm: started for the first, ended with the JVM. A test takes it
 * as a parameter, {@link ProcessCluster} or {@link Clients}. After each class the brokers' logs must be free of leaks and errors.
 */
public final class SharedCluster implements ParameterResolver, AfterAllCallback {
    private static final Map<String, String> PROPERTIES = Map.of(
            // Otherwise one test's topics make the balancer move the replicas and leaders that another test is
            // checking.
            "auto.replica.rebalance.enable",
            "false",
            "group.streams.heartbeat.interval.ms",
            "500",
            "share.coordinator.state.topic.num.partitions",
            "5",
            "transaction.state.log.num.partitions",
            "5");

    /** Not in JUnit's store: with several test JVMs, Maven runs each class by itself, and JUnit closes the store after each. */
    private static ProcessCluster started;

    private static synchronized ProcessCluster cluster() {
        if (started == null) {
            started = ProcessCluster.start(3, TestDirectory.empty("shared"), PROPERTIES);
            Runtime.getRuntime().addShutdownHook(new Thread(started::close));
        }
        return started;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == ProcessCluster.class || type == Clients.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        ProcessCluster cluster = cluster();
        return parameter.getParameter().getType() == Clients.class ? new Clients(cluster.bootstrap()) : cluster;
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (started != null) {
            started.assertLogsClean();
        }
    }
}

package io.flotilla.kafkatests;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.junit.ClusterTestExtensions;
import org.apache.kafka.common.test.junit.RaftClusterInvocationContext;
import org.apache.kafka.test.TestUtils;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/** Gives each of Kafka's cluster tests a Flotilla cluster, and skips the tests in {@code left-out.txt}. Thread-safe. */
public final class FlotillaExtension implements TestTemplateInvocationContextProvider, ExecutionCondition {
    /** Runs the left-out tests whose reason contains this text, to try a new feature. */
    private static final String RUN_ANYWAY = System.getProperty("flotilla.kafka.include", "");

    /** These classes look at the brokers' files; the others run on disks in memory. */
    private static final Set<String> READ_FILES = Set.of("ListOffsetsIntegrationTest", "ProducerSendWhileDeletionTest");

    /** These tests count in static fields, so only one of them may run at a time. */
    private static final Pattern SHARE_COUNTERS = Pattern.compile("Intercept|ClusterResourceListener");

    private static final Semaphore COUNTERS = new Semaphore(1);

    private final LeftOut leftOut = LeftOut.load();

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        return context.getTestMethod()
                .flatMap(test -> leftOut.reason(test, context.getDisplayName()))
                .filter(reason -> RUN_ANYWAY.isEmpty() || !reason.contains(RUN_ANYWAY))
                .map(ConditionEvaluationResult::disabled)
                .orElse(ConditionEvaluationResult.enabled("not left out"));
    }

    @Override
    public boolean supportsTestTemplate(ExtensionContext context) {
        String name = context.getRequiredTestClass().getName();
        return name.startsWith("org.apache.kafka.") && !name.startsWith("org.apache.kafka.streams.");
    }

    @Override
    public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(ExtensionContext context) {
        // Kafka reads the annotations. It repeats each configuration for isolated and for combined controllers.
        return new ClusterTestExtensions()
                .provideTestTemplateInvocationContexts(context)
                .map(FlotillaExtension::clusterConfig)
                .distinct()
                .map(config -> new Invocation(withoutJoinRace(config, context), context));
    }

    private static ClusterConfig clusterConfig(TestTemplateInvocationContext kafkas) {
        return TestUtils.fieldValue(kafkas, RaftClusterInvocationContext.class, "clusterConfig");
    }

    /**
     * Lets the consumers of the session timeout tests join in one generation. Their rebalance timeout is shorter than their
     * heartbeat interval, so consumers that miss the tests' initial delay of 10 ms evict each other forever, in Kafka too.
     */
    private static ClusterConfig withoutJoinRace(ClusterConfig config, ExtensionContext test) {
        if (!test.getRequiredTestMethod().getName().endsWith("MultiConsumerSessionTimeoutTest")) {
            return config;
        }
        Map<String, String> properties = new HashMap<>(config.serverProperties());
        properties.put("group.initial.rebalance.delay.ms", "2000");
        return ClusterConfig.builder(config).setServerProperties(properties).build();
    }

    /** One run of a test, with its cluster. */
    private static final class Invocation
            implements TestTemplateInvocationContext, BeforeEachCallback, AfterEachCallback, ParameterResolver {
        private final ClusterAdapter cluster;
        private final boolean sharesCounters;

        Invocation(ClusterConfig config, ExtensionContext test) {
            this.cluster = new ClusterAdapter(
                    config, READ_FILES.contains(test.getRequiredTestClass().getSimpleName()));
            this.sharesCounters = SHARE_COUNTERS
                    .matcher(test.getRequiredTestMethod().getName())
                    .find();
        }

        @Override
        public List<Extension> getAdditionalExtensions() {
            return List.of(this);
        }

        @Override
        public void beforeEach(ExtensionContext context) {
            if (sharesCounters) {
                COUNTERS.acquireUninterruptibly();
            }
            // Loading this helper takes seconds, which could outlast a transactional id in the middle of a test.
            kafka.utils.TestUtils.producerRecordWithExpectedTransactionStatus("unused", 0, "", "", true);
            if (cluster.config().isAutoStart()) {
                cluster.start();
            }
        }

        @Override
        public void afterEach(ExtensionContext context) {
            if (sharesCounters) {
                COUNTERS.release();
            }
            cluster.stop();
        }

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == ClusterInstance.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return cluster;
        }
    }
}

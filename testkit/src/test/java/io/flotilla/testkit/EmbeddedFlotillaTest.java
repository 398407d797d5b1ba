package io.flotilla.testkit;

import static io.flotilla.testkit.Clients.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.RegistryHttp;
import io.flotilla.schemas.client.SchemaText;
import io.flotilla.schemas.model.SchemaType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs small test classes in a JUnit of their own, in parallel, and looks at what they were given. */
class EmbeddedFlotillaTest {
    @Test
    void servesTheSchemaRegistryOnRequest(@EmbeddedFlotilla(schemaRegistry = true) FlotillaCluster cluster) {
        RegistryClient registry = new RegistryClient(
                new RegistryHttp(List.of(cluster.schemaRegistryUrl()), null, Duration.ofSeconds(60)).with(Map.of()));
        registry.register("orders-value", new SchemaText(SchemaType.AVRO, "\"int\"", List.of()), false);

        cluster.kill(1);
        cluster.restart(1);

        assertThat(registry.subjects(false)).containsExactly("orders-value");
        assertThat(cluster.clientProperties()).containsEntry("schema.registry.url", cluster.schemaRegistryUrl());
    }

    private static final int PARALLEL = 4;
    private static final Set<FlotillaCluster> GIVEN = ConcurrentHashMap.newKeySet();

    @BeforeEach
    void forgetClusters() {
        GIVEN.clear();
    }

    @Retention(RetentionPolicy.RUNTIME)
    @EmbeddedFlotilla(topics = TOPIC)
    @interface Orders {}

    /** Runs only in {@link #failures}. */
    @EnabledIf("isLaunchedHere")
    @Retention(RetentionPolicy.RUNTIME)
    @interface Sample {}

    static class Samples {
        static boolean isLaunchedHere(ExtensionContext context) {
            return context.getConfigurationParameter("samples").isPresent();
        }
    }

    @Sample
    static class Parameters extends Samples {
        private static final CyclicBarrier ALL_RUN = new CyclicBarrier(PARALLEL);

        @RepeatedTest(PARALLEL)
        void seesOnlyItsOwnRecord(@Orders FlotillaCluster cluster) throws Exception {
            GIVEN.add(cluster);
            Clients.of(cluster).send(cluster.toString());
            ALL_RUN.await(60, TimeUnit.SECONDS);
            assertThat(Clients.of(cluster).readAll()).containsExactly(cluster.toString());
        }
    }

    @Sample
    static class Fields extends Samples {
        @Orders
        static FlotillaCluster shared;

        @Orders
        private FlotillaCluster own;

        @RepeatedTest(2)
        void hasBoth() {
            GIVEN.addAll(List.of(shared, own));
            assertThat(shared.leader(TOPIC, 0)).isEqualTo(own.leader(TOPIC, 0));
        }
    }

    @Sample
    static class Mistakes extends Samples {
        @Test
        void noValue(@EmbeddedFlotilla(properties = "num.partitions") FlotillaCluster cluster) {
            GIVEN.add(cluster);
        }
    }

    @Test
    void parallelTestsEachGetTheirOwnClusterWhichIsClosedAfterwards() {
        assertThat(failures(Parameters.class)).isEmpty();
        assertClosed(PARALLEL);
    }

    @Test
    void aStaticFieldIsSharedAndAnInstanceFieldIsNot() {
        assertThat(failures(Fields.class)).isEmpty();
        assertClosed(3);
    }

    @Test
    void aMalformedPropertyFailsTheTest() {
        assertThat(failures(Mistakes.class)).singleElement().asString().contains("'num.partitions' as name=value");
    }

    private static void assertClosed(int count) {
        assertThat(GIVEN)
                .hasSize(count)
                .allSatisfy(cluster -> assertThatIllegalStateException().isThrownBy(() -> cluster.kill(1)));
    }

    private static List<Throwable> failures(Class<?> sample) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(sample))
                                .configurationParameter("samples", "on")
                                .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
                                .configurationParameter("junit.jupiter.execution.parallel.mode.default", "concurrent")
                                .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
                                .configurationParameter(
                                        "junit.jupiter.execution.parallel.config.fixed.parallelism",
                                        "" + (PARALLEL + 1))
                                .build(),
                        listener);
        return listener.getSummary().getFailures().stream()
                .map(TestExecutionSummary.Failure::getException)
                .toList();
    }
}

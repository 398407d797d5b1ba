package io.flotilla.itests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What Kubernetes' own API server, scheduler and controllers do with the chart. */
@Tag("full")
class ControlPlaneTest {
    /** This chart could put brokers 0 to 2 into one zone. */
    private static final String FIRST_CHART = "5d4df9e1";

    @AutoClose
    private static Kubernetes cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = Kubernetes.controlPlane();
    }

    private static Installation onNodes(String namespace, String... nodes) {
        Installation release = Installation.prepare(cluster, namespace);
        release.addNodes(nodes);
        return release;
    }

    private static Installation threeBrokers(String namespace) {
        Installation release = onNodes(namespace, "a1", "b1", "c1");
        release.install(Chart.SOURCE, 3);
        return release;
    }

    @Test
    void theApiServerAcceptsEveryObject() throws IOException {
        Installation.prepare(cluster, Chart.NAMESPACE);
        cluster.kubectl("create priorityclass high");
        // The ServiceMonitor's definition belongs to the Prometheus Operator.
        String values = ChartTest.EVERYTHING.replaceFirst("serviceMonitor.*", "");
        String chart = " flotilla " + Chart.SOURCE.toAbsolutePath() + " -n streams --set image.repository=made-up -f -";
        cluster.helm("install" + chart, values).orFail();
        Await.until(
                "the pods are admitted",
                () -> cluster.get("pods -n streams").get("items").size() == 3);

        String mayPod = "auth can-i --as system:serviceaccount:streams:flotilla ";
        assertThat(cluster.kubectl(mayPod + "get nodes", "").output()).startsWith("yes");
        assertThat(cluster.kubectl(mayPod + "get secrets -n streams", "").output())
                .startsWith("no");

        cluster.helm("uninstall flotilla -n streams", "").orFail();
        assertThat(cluster.get("pvc -n streams").get("items")).hasSize(3);
        cluster.helm("install" + chart, values).orFail();
    }

    @Test
    void podsReturnToTheirVolumesWhenAZoneIsAddedOrLost() throws IOException {
        Installation release = onNodes("zones", "a1", "a2", "a3", "b1", "b2", "c1", "c2");
        release.install(Chart.SOURCE, 6);
        List<String> zones = release.zones();
        assertThat(zones).containsExactlyInAnyOrder("a", "a", "b", "b", "c", "c");
        assertThat(zones.subList(0, 3)).doesNotHaveDuplicates();

        release.addNodes("d1");
        release.restart(zones.indexOf("a"));
        release.restart(zones.lastIndexOf("a"));
        release.loseZone("c");
        release.restart(zones.indexOf("b"));
        release.restart(zones.lastIndexOf("b"));
        assertThat(release.zones())
                .isEqualTo(zones.stream().map(zone -> zone.replace("c", "")).toList());
    }

    @Test
    void aPodReturnsWhenTheOtherOfTwoZonesIsLost() throws IOException {
        Installation release = onNodes("two-zones", "a1", "a2", "b1");
        release.install(Chart.SOURCE, 3);
        int id = release.zones().indexOf("a");
        release.loseZone("b");
        release.restart(id);
        assertThat(release.zones()).containsExactlyInAnyOrder("a", "a", "");
    }

    @Test
    void aVoterWaitsForRoomInTheThirdZone() throws IOException {
        Installation release = onNodes("full-zone", "a1", "a2", "b1", "c1");
        cluster.kubectl("delete persistentvolume full-zone-c1");
        release.helm("install", Chart.SOURCE, "replicas=3").orFail();
        Await.untilAsserted(() -> {
            assertThat(release.zones()).containsExactlyInAnyOrder("a", "b", "");
            assertThat(release.get("pods").findValuesAsText("message"))
                    .anyMatch(text -> text.contains("topology spread"));
        });
    }

    @Test
    void anUpgradeStopsNoSecondBroker() throws IOException {
        Installation release = threeBrokers("guard");
        release.setReady(0, false);
        assertThat(release.upgrade("image.tag=next").errors()).contains("would stop flotilla-2", "ready: flotilla-0.");
        release.setReady(0, true);
        release.replace(1);
        assertThat(release.upgrade("heap=512m").errors()).contains("ready: flotilla-1.");

        release.upgrade("replicas=4").orFail();
        release.upgrade("replicas=4,image.tag=next,updateStrategy.type=OnDelete")
                .orFail();
        assertThat(release.isStopping(2)).isFalse();
        assertThat(release.upgrade("replicas=4,image.tag=next").errors()).contains("ready: flotilla-1.");
        release.upgrade("replicas=4,image.tag=next,updateGuard=false").orFail();
    }

    @Test
    void aWrongPropertyReachesOnlyTheFirstPodAndCanBeCorrected() throws IOException {
        Installation release = threeBrokers("config");
        String before = release.properties(0);
        release.upgrade("properties.wrong=1").orFail();
        Await.until("the update starts", () -> release.isStopping(2));
        release.restart(2);
        assertThat(release.properties(2)).contains("wrong=1");

        release.upgrade("properties.right=1").orFail();
        Await.until("the update replaces the broken pod", () -> release.isStopping(2));
        release.restart(2);
        assertThat(release.properties(0)).isEqualTo(before);

        cluster.helm("rollback flotilla 1 -n config", "").orFail();
        assertThat(release.properties(1)).isEqualTo(before);
        assertThat(release.properties(2)).contains("right=1");
    }

    @Test
    void anUnreadyBrokerBlocksEvictionsAndKeepsItsName() {
        Installation release = threeBrokers("budget");
        cluster.kubectl("""
                patch pod flotilla-0 -n budget --subresource=status -p {"status":{"podIP":"10.0.0.1"}}""");
        release.setReady(0, false);
        Await.untilAsserted(() -> {
            assertThat(release.get("pdb flotilla").at("/status/currentHealthy").asInt())
                    .isEqualTo(2);
            String endpoints = "endpointslices -l kubernetes.io/service-name=";
            assertThat(release.get(endpoints + "flotilla").findValuesAsText("ready"))
                    .containsExactly("false");
            assertThat(release.get(endpoints + "flotilla-brokers").findValuesAsText("ready"))
                    .containsExactly("true");
        });
        assertThat(release.evict(1).errors()).contains("disruption budget");

        release.setReady(0, true);
        Await.until("pod 1 is evicted", () -> release.evict(1).exit() == 0);
        assertThat(release.evict(2).errors()).contains("disruption budget");
    }

    @Test
    void aReleaseOfThePreviousChartUpgrades() throws IOException {
        Installation release = onNodes("previous", "a1", "a2", "b1", "c1");
        release.install(Chart.previous(), 4);
        String before = release.properties(0);

        release.helm("upgrade --reuse-values", Chart.SOURCE, "properties.first=1")
                .orFail();
        release.upgrade("replicas=4,properties.second=1").orFail();
        for (int id = 3; id >= 0; id--) {
            int next = id;
            Await.until("the update reaches pod " + id, () -> release.isStopping(next));
            assertThat(release.properties(id)).isEqualTo(before);
            release.restart(id);
            assertThat(release.properties(id)).contains("second=1");
            release.setReady(id, true);
        }
    }

    @Test
    void podsOfTheFirstChartReturnToTheirVolumesInOneZone() throws IOException {
        Installation release = onNodes("first", "a1", "a2", "a3", "a4");
        release.install(Chart.at(FIRST_CHART), 4);
        release.addNodes("b1");

        release.upgrade("replicas=4,updateStrategy.type=OnDelete").orFail();
        for (int id = 0; id < 4; id++) {
            release.restart(id);
        }
        assertThat(release.zones()).containsExactly("a", "a", "a", "a");
    }
}

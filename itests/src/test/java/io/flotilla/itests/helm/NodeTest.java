package io.flotilla.itests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the chart and the image on a real kubelet. One producer writes throughout, and each of its records must be stored once, in order. */
@Tag("full")
class NodeTest {
    private static final String KCAT = "-b flotilla.default.svc.cluster.local:9092 -t orders";
    private static final String VALUES = """
            image: {repository: flotilla, tag: node, pullPolicy: Never}
            heap: 128m
            jvmOptions: -XX:TieredStopAtLevel=1
            resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 768Mi}}
            spread: {nodes: preferred}
            rack: {source: pod}
            readinessProbe: {periodSeconds: 2}
            """;
    private static final String VOLUME = """
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: %s}
            spec:
              capacity: {storage: 50Gi}
              accessModes: [ReadWriteOnce]
              local: {path: /var/lib/%1$s}
              nodeAffinity:
                required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}
            """;

    @AutoClose
    private Kubernetes cluster;

    private Writer producerInput;
    private final List<String> sent = new ArrayList<>();

    @Test
    void noRecordIsLostThroughAnUpgradeAndTheLossOfPods() throws Exception {
        cluster = Kubernetes.withNode();
        for (String volume : List.of("one", "two", "three")) {
            cluster.run("mkdir", "/var/lib/" + volume, "").orFail();
            cluster.kubectl("create -f -", VOLUME.formatted(volume)).orFail();
        }
        helm("install", Chart.previous()).orFail();
        await("the brokers are ready", () -> ready().size() == 3);
        flotilla("topic create orders --partitions 1");
        Process producer = cluster.start("kcat", KCAT + " -P -E -X enable.idempotence=true -X message.timeout.ms=0");
        producerInput = producer.outputWriter();

        upgradeWhileABrokerIsCutOff();
        cluster.kubectl("delete pod flotilla-1 --wait=false");
        await("a deleted pod returns", () -> ready().size() == 3);
        cluster.kubectl("delete pods --all --grace-period=1 --wait=false");
        await("all pods return", () -> ready().size() == 3);

        producerInput.close();
        assertThat(producer.waitFor(Await.SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(producer.exitValue()).as("exit code of the producer").isZero();
        assertThat(cluster.run("kcat", KCAT + " -C -e -q", "").orFail().lines())
                .isNotEmpty()
                .isEqualTo(sent);
        assertThat(flotilla("broker list --json")).containsPattern("\"rack\" ?: ?\"a\"");
    }

    /** Broker 0 loses its network after the update has started, which no check of Helm's can see. */
    private void upgradeWhileABrokerIsCutOff() throws IOException {
        String address = pod(0).at("/status/podIP").asText();
        JsonNode second = pod(1).at("/metadata/uid");
        JsonNode third = pod(2).at("/metadata/uid");
        helm("upgrade", Chart.SOURCE).orFail();
        await("pod 2 is replaced", () -> !pod(2).at("/metadata/uid").equals(third));
        // The kubelet's probes do not cross the bridge, so they still arrive.
        cluster.run("nft", "-f -", """
                        table bridge cut {
                          chain cut { type filter hook forward priority 0; ip saddr %s drop; ip daddr %1$s drop; }
                        }
                        """.formatted(address)).orFail();

        await("pod 2 holds the update", () -> cluster.kubectl("get events").contains("until broker 0 is ready"));
        await("the broker that is cut off is not ready", () -> ready().equals(List.of("flotilla-1")));
        assertThat(helm("upgrade --set podLabels.next=one", Chart.SOURCE).errors())
                .contains("not ready: flotilla-0");
        assertThat(pod(0).findValuesAsText("restartCount")).containsExactly("0");
        assertThat(pod(1).at("/metadata/uid")).isEqualTo(second);

        cluster.run("nft", "delete table bridge cut", "").orFail();
        await(
                "the update ends",
                () -> cluster.kubectl("rollout status statefulset/flotilla --watch=false")
                        .contains("complete"));
    }

    /** Waits for a condition, and sends records meanwhile. */
    private void await(String what, Callable<Boolean> condition) {
        Await.until(Kubernetes.PATIENCE, () -> what + "\n" + cluster.kubectl("describe pods"), () -> {
            if (producerInput != null) {
                sendForASecond();
            }
            return condition.call();
        });
    }

    private void sendForASecond() throws IOException, InterruptedException {
        for (int i = 0; i < 20; i++) {
            // kcat reads its input in blocks of 1 KiB.
            String value = sent.size() + "-".repeat(1024);
            sent.add(value);
            producerInput.write(value + "\n");
            producerInput.flush();
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    private Command.Result helm(String verb, Path chart) {
        return cluster.helm(verb + " flotilla " + chart.toAbsolutePath() + " -f -", VALUES);
    }

    private String flotilla(String arguments) {
        return cluster.kubectl("exec flotilla-0 -c broker -- flotilla " + arguments);
    }

    private JsonNode pod(int id) throws IOException {
        return cluster.get("pod flotilla-" + id);
    }

    private List<String> ready() throws IOException {
        return cluster.get("pods")
                .get("items")
                .valueStream()
                .filter(pod -> !pod.get("metadata").has("deletionTimestamp"))
                .filter(pod -> pod.at("/status/containerStatuses/0/ready").asBoolean())
                .map(pod -> pod.at("/metadata/name").asText())
                .toList();
    }
}

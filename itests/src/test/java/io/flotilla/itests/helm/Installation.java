package io.flotilla.itests.helm;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The release {@code flotilla} in a namespace of its own, on made-up nodes that no other release uses. A node's name ends with its zone
 * and a digit. No kubelet runs, so the test says which pods are ready and when they have stopped. Values are those of {@code --set}.
 */
record Installation(Kubernetes cluster, String namespace) {
    private static final String ZONE = "topology.kubernetes.io/zone";
    private static final String NODE = """
            ---
            apiVersion: v1
            kind: Node
            metadata: {name: NAME, labels: {kubernetes.io/hostname: NAME, topology.kubernetes.io/zone: ZONE, test: TEST}}
            status: {allocatable: {cpu: "8", memory: 32Gi, pods: "10"}}
            ---
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: NAME}
            spec:
              capacity: {storage: 50Gi}
              accessModes: [ReadWriteOnce]
              storageClassName: TEST
              csi: {driver: made.up, volumeHandle: NAME}
              nodeAffinity:
                required: {nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [ZONE]}]}]}
            """;

    /** Creates the namespace, which enforces the strictest Pod Security Standard, and a storage class of the same name. */
    static Installation prepare(Kubernetes cluster, String namespace) {
        cluster.kubectl("create -f -", """
                        apiVersion: v1
                        kind: Namespace
                        metadata: {name: TEST, labels: {pod-security.kubernetes.io/enforce: restricted}}
                        ---
                        apiVersion: storage.k8s.io/v1
                        kind: StorageClass
                        metadata: {name: TEST}
                        provisioner: kubernetes.io/no-provisioner
                        volumeBindingMode: WaitForFirstConsumer
                        """.replace("TEST", namespace)).orFail();
        return new Installation(cluster, namespace);
    }

    /** Adds nodes such as {@code a1}, each with a volume for its zone. */
    void addNodes(String... nodes) {
        StringBuilder objects = new StringBuilder();
        for (String node : nodes) {
            objects.append(NODE.replace("NAME", namespace + "-" + node)
                    .replace("ZONE", node.substring(0, 1))
                    .replace("TEST", namespace));
        }
        cluster.kubectl("create -f -", objects.toString()).orFail();
        for (String node : nodes) {
            cluster.kubectl("taint node " + namespace + "-" + node + " node.kubernetes.io/not-ready-");
        }
    }

    /** Taints the zone's nodes as Kubernetes does when they stop answering, and removes their pods. */
    void loseZone(String zone) throws IOException {
        kubectl("taint nodes -l test=%s,%s=%s node.kubernetes.io/unreachable:NoSchedule"
                .formatted(namespace, ZONE, zone));
        List<String> zones = zones();
        for (int id = 0; id < zones.size(); id++) {
            if (zones.get(id).equals(zone)) {
                replace(id);
            }
        }
    }

    Command.Result helm(String verb, Path chart, String values) {
        return cluster.helm(
                "%s flotilla %s -n %s --set image.repository=made-up,persistence.storageClass=%3$s,nodeSelector.test=%3$s,%s"
                        .formatted(
                                verb,
                                chart.toAbsolutePath(),
                                namespace,
                                (Chart.asksWhoMayConnect(chart) ? "internal.allowInsecure=true," : "") + values),
                "");
    }

    Command.Result upgrade(String values) {
        return helm("upgrade", Chart.SOURCE, values);
    }

    /** Installs a chart, waits until its pods have nodes, and reports them ready. */
    void install(Path chart, int replicas) {
        helm("install", chart, "replicas=" + replicas).orFail();
        Await.until(
                "all pods have nodes",
                () -> zones().stream().filter(zone -> !zone.isEmpty()).count() == replicas);
        for (int id = 0; id < replicas; id++) {
            setReady(id, true);
        }
    }

    /** Returns each pod's zone, or an empty string if it has no node. */
    List<String> zones() throws IOException {
        return get("pods")
                .get("items")
                .valueStream()
                .map(pod -> pod.at("/spec/nodeName").asText().replaceFirst(".*(.)\\d$", "$1"))
                .toList();
    }

    void setReady(int id, boolean isReady) {
        kubectl("""
                patch pod flotilla-%d --subresource=status -p {"status":{"phase":"Running","conditions":[{"type":"Ready","status":"%s"}]}}""".formatted(id, isReady ? "True" : "False"));
    }

    /** Removes a pod at once, and waits until the StatefulSet has created it again. */
    void replace(int id) {
        kubectl("delete pod flotilla-" + id + " --force --wait=false");
        Await.until("pod " + id + " exists", () -> !isStopping(id));
    }

    /** Replaces a pod, and waits until it has a node. */
    void restart(int id) {
        replace(id);
        Await.until("pod " + id + " has a node", () -> pod(id).get("spec").has("nodeName"));
    }

    boolean isStopping(int id) throws IOException {
        return pod(id).get("metadata").has("deletionTimestamp");
    }

    /** Returns the broker properties that the pod would read if it restarted now. */
    String properties(int id) throws IOException {
        JsonNode volume = Manifest.named(pod(id).at("/spec/volumes"), "config");
        return get("configmap " + volume.at("/configMap/name").asText())
                .at("/data/server.properties")
                .asText();
    }

    /** Asks for a pod's eviction, as a node drain does. */
    Command.Result evict(int id) {
        return cluster.kubectl(
                "create --raw /api/v1/namespaces/%s/pods/flotilla-%d/eviction -f -".formatted(namespace, id),
                """
                {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "flotilla-%d"}}""".formatted(id));
    }

    JsonNode get(String arguments) throws IOException {
        return cluster.get("-n " + namespace + " " + arguments);
    }

    private JsonNode pod(int id) throws IOException {
        return get("pod flotilla-" + id);
    }

    private void kubectl(String arguments) {
        cluster.kubectl("-n " + namespace + " " + arguments);
    }
}

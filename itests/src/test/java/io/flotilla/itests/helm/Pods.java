package io.flotilla.itests.helm;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Stands in for Kubernetes. Each pod runs the rendered command with the rendered environment, mounts and user, on a read-only root that
 * has the distribution where the image has it. Each start of a pod gets a new address in a network that nothing outside can reach.
 * A hosts file stands in for DNS.
 */
final class Pods implements AutoCloseable {
    /** The address of programs that run {@link #outside} the pods. */
    static final String OUTSIDE = "10.0.0.1";

    private static final String JAVA_HOME = System.getProperty("java.home");
    private static final String SWITCH =
            "ip link set lo up && ip link add bridge up type bridge && ip address add " + OUTSIDE + "/24 dev bridge";

    private record Running(Pod pod, Process process) {}

    private final Path directory;
    private final Map<String, Map<String, String>> secrets;
    private final Path image;
    private final Process network;
    private final SortedMap<Integer, Running> running = new TreeMap<>();
    private int lastHost = 1;

    /** Skips the test if a tool or the right to create namespaces is missing. */
    Pods(String name, Map<String, Map<String, String>> secrets) throws IOException {
        Path distribution = Distribution.directory();
        assumeTrue(Command.of("sh", "-c", "kcat -V && curl -V").works(), "kcat or curl is not installed");
        assumeTrue(Command.of(inNewNetwork(SWITCH)).works(), "this test needs user namespaces and `ip`");
        this.directory = TestDirectory.empty(name);
        this.secrets = secrets;
        this.image = TestDirectory.empty("helm-image");
        Command.of("cp", "-RL", distribution + "/bin", distribution + "/lib", "../docker", image.toString())
                .run()
                .orFail();
        updateDns();
        // `cat` holds the namespaces until this JVM closes its input.
        this.network = new ProcessBuilder(inNewNetwork(SWITCH + " && echo up && exec cat")).start();
        assertThat(network.inputReader().readLine()).isEqualTo("up");
    }

    private static String[] inNewNetwork(String script) {
        return new String[] {"unshare", "--user", "--map-root-user", "--net", "sh", "-c", script};
    }

    /** Stops and starts pods to match the StatefulSet's replicas. New pods have no name until {@link #updateDns}. */
    void scale(Manifest manifest) throws IOException, InterruptedException {
        int replicas = manifest.statefulSet().at("/spec/replicas").asInt();
        while (running.size() > replicas) {
            delete(running.lastKey());
        }
        for (int id = 0; id < replicas; id++) {
            if (!running.containsKey(id)) {
                start(new Pod(manifest, secrets, id, "10.0.0." + ++lastHost));
            }
        }
    }

    private void start(Pod pod) throws IOException {
        Path home = Files.createDirectories(directory.resolve(pod.name() + "-at-" + pod.address()));
        List<String> words = enter(network);
        words.addAll(List.of("unshare", "--net", "--mount", "bash", "src/test/resources/helm/container.sh"));
        words.addAll(List.of(home.resolve("root").toString(), Long.toString(network.pid()), pod.address()));
        words.add(JAVA_HOME + ":" + JAVA_HOME + ":ro");
        words.add(image + ":/opt/flotilla:ro");
        words.add(directory.resolve("hosts") + ":/etc/hosts:ro");
        words.addAll(pod.mount(home, directory.resolve("claims")));
        words.add("--");
        words.addAll(asContainerUser(pod));
        pod.manifest().container().get("command").forEach(word -> words.add(word.asText()));
        Process process = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(logFile(pod).toFile())
                .start();
        running.put(pod.id(), new Running(pod, process));
    }

    /** Sends SIGTERM, and returns the exit code. The pod's claim stays. */
    int delete(int id) throws InterruptedException {
        running.get(id).process().destroy();
        int exit = awaitExit(id);
        running.remove(id);
        return exit;
    }

    int awaitExit(int id) throws InterruptedException {
        Process process = running.get(id).process();
        assertThat(process.waitFor(Await.SOON.toSeconds(), TimeUnit.SECONDS))
                .as("pod %d has exited", id)
                .isTrue();
        return process.exitValue();
    }

    /** Publishes the names that the Services give to the pods, and those that their annotations ask ExternalDNS for. */
    void updateDns() throws IOException {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (Running each : running.values()) {
            Pod pod = each.pod();
            for (JsonNode service : pod.manifest().all("Service")) {
                if (pod.isSelectedBy(service)) {
                    lines.add(pod.address() + " " + names(pod, service));
                }
            }
        }
        Files.write(directory.resolve("hosts"), lines);
    }

    private static String names(Pod pod, JsonNode service) {
        JsonNode name = service.at("/metadata/name");
        String host = name.asText() + "." + Chart.NAMESPACE + ".svc.cluster.local";
        if (name.equals(pod.manifest().statefulSet().at("/spec/serviceName"))) {
            return pod.name() + "." + host;
        }
        return host + " "
                + service.at("/metadata/annotations/external-dns.alpha.kubernetes.io~1hostname")
                        .asText();
    }

    /** Runs one of the container's probes, and returns whether it succeeds. */
    boolean probe(int id, String probe) {
        Pod pod = pod(id);
        JsonNode action = pod.manifest().container().get(probe);
        if (action.has("exec")) {
            String command = action.at("/exec/command")
                    .valueStream()
                    .map(JsonNode::asText)
                    .collect(joining(" "));
            return exec(id, command).exit() == 0;
        }
        JsonNode get = action.get("httpGet");
        String url = "http://" + pod.address() + ":" + pod.port(get.get("port"))
                + get.get("path").asText();
        List<String> words = enter(network);
        words.addAll(List.of("curl", "-fs", "--noproxy", "*", "-m", "5", url));
        return Command.of(words.toArray(String[]::new)).works();
    }

    /** Waits until a probe succeeds on all pods, and fails at once if one exits. */
    void await(String probe) {
        running.forEach((id, each) -> Await.until(probe + " succeeds; see " + logFile(each.pod()), () -> {
            assertThat(each.process().isAlive()).as(log(id)).isTrue();
            return probe(id, probe);
        }));
    }

    /** Runs a shell command in a pod, as {@code kubectl exec} does. */
    Command.Result exec(int id, String script) {
        Process container = running.get(id).process();
        List<String> words = enter(container);
        words.add("--mount=/proc/" + container.pid() + "/ns/mnt");
        words.addAll(asContainerUser(pod(id)));
        words.addAll(List.of("bash", "-c", script));
        return Command.of(words.toArray(String[]::new)).run();
    }

    /** Returns the words that run a program beside the pods, with this machine's files and with its own {@code /etc/hosts}. */
    String[] outside(Path hosts, String... program) {
        List<String> words = enter(network);
        words.addAll(List.of(
                "unshare", "--mount", "sh", "-c", "mount --bind \"$0\" /etc/hosts && exec \"$@\"", hosts.toString()));
        words.addAll(List.of(program));
        return words.toArray(String[]::new);
    }

    List<Pod> selectedBy(JsonNode service) {
        return running.values().stream()
                .map(Running::pod)
                .filter(pod -> pod.isSelectedBy(service))
                .toList();
    }

    Pod pod(int id) {
        return running.get(id).pod();
    }

    String log(int id) throws IOException {
        return Files.readString(logFile(pod(id)));
    }

    private Path logFile(Pod pod) {
        return directory.resolve(pod.name() + "-at-" + pod.address() + ".log");
    }

    /** Returns the start of a command that runs in the network of a process, as root of the common user namespace. */
    private List<String> enter(Process process) {
        return new ArrayList<>(List.of(
                "nsenter",
                "--preserve-credentials",
                "--user=/proc/" + network.pid() + "/ns/user",
                "--net=/proc/" + process.pid() + "/ns/net"));
    }

    /** Returns the start of a command that runs with the pod's user and environment, and without capabilities. */
    private static List<String> asContainerUser(Pod pod) {
        JsonNode context = pod.manifest().podSpec().get("securityContext");
        List<String> words = new ArrayList<>(List.of(
                "unshare", "--map-user=" + context.get("runAsUser"), "--map-group=" + context.get("runAsGroup")));
        words.addAll(List.of("env", "-i", "PATH=/opt/flotilla/bin:/usr/bin:/bin", "JAVA_HOME=" + JAVA_HOME));
        words.add("FLOTILLA_OPTS=" + Command.SHORT_LIVED_JVM);
        pod.environment().forEach((name, value) -> words.add(name + "=" + value));
        return words;
    }

    @Override
    public void close() {
        running.values()
                .forEach(each -> each.process().destroyForcibly().onExit().join());
        network.destroyForcibly();
    }
}

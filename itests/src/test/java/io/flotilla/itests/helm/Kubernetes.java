package io.flotilla.itests.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.itests.containers.DockerImages;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A real Kubernetes cluster, which ends with this JVM at the latest. Its programs come from the directory {@code FLOTILLA_KUBERNETES} or
 * the PATH; if one is missing, the test is skipped. Arguments of {@code kubectl} and {@code helm} are separated by spaces.
 */
final class Kubernetes implements AutoCloseable {
    /** Enough for a control plane to start, or for a rolling update. */
    static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final Path SCRIPTS = Path.of("src/test/resources/helm").toAbsolutePath();
    private static final String PATH = "PATH=" + System.getenv().getOrDefault("FLOTILLA_KUBERNETES", "/usr/local/bin")
            + ":" + System.getenv("PATH");

    private final Path directory;
    private final Process process;
    /** The start of a command that runs in the cluster's network. */
    private List<String> enter = List.of();

    private Kubernetes(Path directory, List<String> command) throws IOException {
        this.directory = directory;
        this.process = new ProcessBuilder(words(command))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("script.log").toFile())
                .start();
    }

    /** Starts a control plane on loopback. It has no nodes, and runs no containers. */
    static Kubernetes controlPlane() throws IOException {
        require("");
        List<String> command = new ArrayList<>(List.of("bash", SCRIPTS + "/control-plane.sh"));
        Arrays.stream(FreePorts.find(3)).forEach(port -> command.add(Integer.toString(port)));
        Kubernetes cluster = new Kubernetes(TestDirectory.empty("kubernetes-control-plane"), command);
        cluster.awaitAnswer("get serviceaccount default");
        return cluster;
    }

    /** Starts a control plane and the node {@code node}, in namespaces of their own. The node has the image {@code flotilla:node}. */
    static Kubernetes withNode() throws IOException {
        require("kubelet kube-proxy containerd ctr runc dnsmasq nft kcat /usr/lib/cni/bridge");
        String isolate = SCRIPTS + "/isolate.sh";
        assumeTrue(Command.of("bash", isolate, "true").works(), "a node needs root, to create namespaces and cgroups");
        Path directory = TestDirectory.empty("kubernetes-node");
        String images = directory.resolve("images.tar").toString();
        Command.of("bash", SCRIPTS + "/images.sh", DockerImages.flotilla(), images)
                .run()
                .orFail();

        Kubernetes cluster = new Kubernetes(directory, List.of("bash", isolate, "bash", SCRIPTS + "/node.sh"));
        Await.until("the node's namespaces exist; see " + directory, () -> {
            ProcessHandle inside = cluster.process
                    .descendants()
                    .filter(process -> process.info().command().orElse("").endsWith("/containerd"))
                    .findFirst()
                    .orElseThrow();
            cluster.enter = List.of("nsenter", "--target=" + inside.pid(), "--net", "--mount", "--pid", "--wd");
            return true;
        });
        cluster.awaitAnswer("wait --for=condition=Ready node/node");
        cluster.kubectl("taint node node node.kubernetes.io/not-ready-");
        return cluster;
    }

    private static void require(String programs) {
        Chart.load();
        String script =
                "type etcd kube-apiserver kube-controller-manager kube-scheduler kubectl openssl curl " + programs;
        Command.Result found = Command.of("env", PATH, "bash", "-c", script).run();
        assumeTrue(found.exit() == 0, found.errors() + "put it on the PATH, or set FLOTILLA_KUBERNETES");
    }

    private void awaitAnswer(String arguments) {
        Await.until(PATIENCE, () -> "kubectl " + arguments + "; see " + directory, () -> {
            assertThat(process.isAlive())
                    .as("the cluster runs; see " + directory)
                    .isTrue();
            return kubectl(arguments, "").exit() == 0;
        });
    }

    Command.Result kubectl(String arguments, String input) {
        return run("kubectl", arguments, input);
    }

    /** Returns the output of a command that must succeed. */
    String kubectl(String arguments) {
        return kubectl(arguments, "").orFail().output();
    }

    /** @throws IOException if there is no such object, which {@link Await} takes for "not yet" */
    JsonNode get(String arguments) throws IOException {
        Command.Result result = kubectl("get -o json " + arguments, "");
        if (result.exit() != 0) {
            throw new IOException(result.errors());
        }
        return new ObjectMapper().readTree(result.output());
    }

    Command.Result helm(String arguments, String input) {
        return run(Chart.HELM, arguments, input);
    }

    /** Runs a program in the cluster's network to its end. */
    Command.Result run(String program, String arguments, String input) {
        return new Command(words(program, arguments), directory, input, PATIENCE).run();
    }

    /** Starts a program in the cluster's network. Its output goes to a file of its name. */
    Process start(String program, String arguments) throws IOException {
        return new ProcessBuilder(words(program, arguments))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(program + ".log").toFile())
                .start();
    }

    private List<String> words(String program, String arguments) {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(Command.split(arguments)));
        return words(command);
    }

    /** The environment is empty, so that nothing uses a cluster, a proxy or credentials of this machine. */
    private List<String> words(List<String> command) {
        List<String> words = new ArrayList<>(enter);
        words.addAll(List.of("env", "-i", PATH, "HOME=" + directory, "KUBECONFIG=" + directory.resolve("kubeconfig")));
        words.addAll(command);
        return words;
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        process.onExit().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }
}

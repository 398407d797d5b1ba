package io.flotilla.itests.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The chart as the release {@code flotilla} in the namespace {@code streams}. It runs {@code helm} from {@code FLOTILLA_HELM} or the PATH.
 * Values are YAML, and say that the cluster is open unless a test overrides that.
 */
record Chart(Path directory, String kubernetesVersion) {
    static final String NAMESPACE = "streams";
    static final Path SOURCE = Path.of("..", "deploy", "helm", "flotilla");

    static final String HELM = System.getenv().getOrDefault("FLOTILLA_HELM", "helm");

    /** Skips the test if Helm is missing. */
    static Chart load() {
        assumeTrue(
                Command.of(HELM, "version").works(), "Helm is not installed; put it on the PATH, or set FLOTILLA_HELM");
        return new Chart(SOURCE, "1.35.0");
    }

    /** The chart of the previous release, out of the repository's history. */
    static Path previous() {
        return at(Release.LAST_COMMIT);
    }

    /** Returns a copy of the chart as it was at a commit. */
    static Path at(String commit) {
        Path directory = TestDirectory.empty("helm-" + commit);
        String script = "git -C .. archive " + commit + ":deploy/helm/flotilla | tar -x -C \"$0\"";
        assumeTrue(
                Command.of("bash", "-c", script, directory.toString()).works(),
                "this test needs the repository's history");
        return directory;
    }

    /** Whether the chart has {@code internal.allowInsecure}, which the schemas of older ones refuse. */
    static boolean asksWhoMayConnect(Path chart) {
        return Command.of("grep", "-rq", "flotilla.checkAccess", chart.toString())
                .works();
    }

    Chart onKubernetes(String version) {
        return new Chart(directory, version);
    }

    /** Returns a copy of the chart whose {@code lookup}, which needs a cluster, finds that release's StatefulSet instead. */
    Chart upgrading(Manifest installed) throws IOException {
        Path copy = TestDirectory.empty("helm-upgrade");
        Command.of("cp", "-R", directory + "/.", copy.toString()).run().orFail();
        Files.writeString(
                copy.resolve("installed.json"), installed.statefulSet().toString());
        Path checks = copy.resolve("templates/_checks.tpl");
        Files.writeString(
                checks,
                Files.readString(checks)
                        .replaceFirst("lookup \"apps/v1\" [^}]*", ".Files.Get \"installed.json\" | fromJson "));
        return new Chart(copy, kubernetesVersion);
    }

    Manifest render(String values, String... flags) throws IOException {
        return Manifest.parse(helm("template flotilla " + String.join(" ", flags), values)
                .orFail()
                .output());
    }

    /** Returns why the chart refuses the values. */
    String refusal(String values) {
        Command.Result result = helm("template flotilla", values);
        assertThat(result.exit()).as("exit code with %s", values).isOne();
        return result.errors();
    }

    void lint(String values) {
        helm("lint --strict", values).orFail();
    }

    private Command.Result helm(String command, String values) {
        String script = "KUBECONFIG=/dev/null \"$0\" %s \"$@\" -f <(echo '{image: {repository: flotilla}, %s}') -f -"
                .formatted(command, asksWhoMayConnect(directory) ? "internal: {allowInsecure: true}" : "");
        List<String> words = List.of(
                "bash",
                "-c",
                script,
                HELM,
                directory.toString(),
                "--namespace=" + NAMESPACE,
                "--kube-version=" + kubernetesVersion);
        return new Command(words, Path.of(".").toAbsolutePath(), values, Await.SOON).run();
    }
}

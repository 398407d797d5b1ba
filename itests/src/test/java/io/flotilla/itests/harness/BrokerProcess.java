package io.flotilla.itests.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * One broker in a JVM of its own, with this test's class path unless another release is installed. Its directory holds {@code server.properties}, {@code data} and
 * {@code flotilla.log}, to which every start appends.
 */
public final class BrokerProcess {
    /** Every scrape sends it. A secured broker beyond loopback needs it as its {@code metrics.token}. */
    public static final String METRICS_TOKEN = "the-metrics-token-of-a-test-cluster";

    /** As {@code bin/flotilla} sets them. The JVM that writes a class archive needs the same as those that use it. */
    public static final String[] NATIVE_ACCESS = {
        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow"
    };

    /** Starts a JVM faster. The tests' own JVM still verifies the bytecode that it loads. */
    static final String[] NO_VERIFICATION = {"-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"};

    /** Measurements turn it off, as it takes more time than what is measured. */
    private static final String LEAK_DETECTION = System.getProperty("flotilla.leaks", "paranoid");

    private static final int HEAP_MB = 512;

    /** Heap that is resident from the start, so that its first use does not look like a leak of native memory. */
    private static final int PRETOUCHED_MB = Integer.getInteger("flotilla.pretouched.mb", 0);

    private static final int STOP_SECONDS = 60;
    private static final int HTTP_LIMIT_MS = 5000;

    private final Path home;
    private final Site site;
    private final List<String> presentClasses = ClassArchive.options();
    private Release release = Release.PRESENT;
    private Process process;
    private boolean wanted;
    private List<String> jvmOptions = List.of();

    public BrokerProcess(Path home, Site site) {
        this.home = home;
        this.site = site;
    }

    public Site site() {
        return site;
    }

    public Path data() {
        return data(home);
    }

    /** Where a broker in this directory keeps its data. */
    static Path data(Path home) {
        return home.resolve("data");
    }

    /** What it has logged so far, over all its starts. */
    public String log() throws IOException {
        Path file = home.resolve("flotilla.log");
        return Files.exists(file) ? Files.readString(file) : "";
    }

    long pid() {
        return process.pid();
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Whether it was started and not ended by {@link #kill} or {@link #stop} since. */
    boolean isWanted() {
        return wanted;
    }

    public void writeProperties(Map<String, String> properties) throws IOException {
        Files.createDirectories(home);
        Files.writeString(
                home.resolve("server.properties"),
                properties.entrySet().stream()
                        .map(property -> property.getKey() + "=" + property.getValue() + "\n")
                        .collect(Collectors.joining()));
    }

    /** Sets the release that it runs from its next start on. */
    void install(Release other) {
        release = other;
    }

    public void setJvmOptions(List<String> options) {
        jvmOptions = options;
    }

    public void start() throws IOException {
        if (isRunning()) {
            throw new IllegalStateException("it runs already, as process " + pid());
        }
        List<String> words = new ArrayList<>(site.prefix());
        words.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + HEAP_MB + "m",
                "-XX:+UseSerialGC",
                // Otherwise three of four full collections leave garbage, which looks like a leak.
                "-XX:MarkSweepDeadRatio=0",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-Dio.netty.leakDetection.level=" + LEAK_DETECTION,
                // Finds the same leaks, with a stack trace per buffer instead of one per access.
                "-Dio.netty.leakDetection.targetRecords=0",
                "-Dlogback.configurationFile=logback.xml"));
        if (PRETOUCHED_MB > 0) {
            words.addAll(List.of("-Xms" + PRETOUCHED_MB + "m", "-XX:+AlwaysPreTouch"));
        }
        words.addAll(List.of(NO_VERIFICATION));
        words.addAll(List.of(NATIVE_ACCESS));
        words.addAll(jvmOptions);
        words.addAll(release.equals(Release.PRESENT) ? presentClasses : List.of("-cp", release.classPath()));
        words.addAll(List.of(
                "io.flotilla.broker.cli.Flotilla",
                "start",
                home.resolve("server.properties").toString()));
        process = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        home.resolve("flotilla.log").toFile()))
                .start();
        wanted = true;
    }

    /** Ends it with SIGKILL and waits until it is gone. */
    public void kill() throws InterruptedException {
        wanted = false;
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
    }

    /** Ends it with SIGTERM and returns its exit code. */
    int stop() throws InterruptedException {
        process.destroy();
        return awaitExit();
    }

    CompletableFuture<Integer> expectExit() {
        wanted = false;
        return process.onExit().thenApply(Process::exitValue);
    }

    /** Waits until it has ended and returns its exit code. */
    int awaitExit() throws InterruptedException {
        wanted = false;
        if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("it did not stop within " + STOP_SECONDS + " s");
        }
        return process.exitValue();
    }

    /** Whether it says itself that it serves. */
    public boolean isReady() {
        try {
            return open("/health/ready").getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException e) {
            return false;
        }
    }

    /** What a metric without labels stands at. */
    double metric(String name) {
        return scrape().lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow();
    }

    String scrape() {
        try (InputStream page = open("/metrics").getInputStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        URI address = URI.create("http://" + site.metricsAddress() + path);
        HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection();
        connection.setRequestProperty("Authorization", "Bearer " + METRICS_TOKEN);
        connection.setConnectTimeout(HTTP_LIMIT_MS);
        connection.setReadTimeout(HTTP_LIMIT_MS);
        return connection;
    }
}

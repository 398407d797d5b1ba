package io.flotilla.itests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** HAProxy as a Gateway in Passthrough mode. It listens on port 443, and follows the rendered TLSRoutes and Services to the pods. */
final class Gateway implements AutoCloseable {
    static final String HAPROXY = Files.exists(Path.of("/usr/sbin/haproxy")) ? "/usr/sbin/haproxy" : "haproxy";

    private static final String FRONTEND = """
            global
              maxconn 100
            defaults
              mode tcp
              timeout connect 5s
              timeout client 11m
              timeout server 11m
            frontend kafka
              bind :443
              tcp-request inspect-delay 30s
              tcp-request content accept if { req.ssl_hello_type 1 }
              use_backend %[req.ssl_sni,lower]
            """;

    private final Pods pods;
    private final Path hosts;
    private final Process process;

    Gateway(Pods pods, Manifest manifest, Path directory) throws IOException {
        StringBuilder config = new StringBuilder(FRONTEND);
        StringBuilder names = new StringBuilder("127.0.0.1 localhost\n");
        for (JsonNode route : manifest.all("TLSRoute")) {
            String host = route.at("/spec/hostnames/0").asText();
            JsonNode backend = route.at("/spec/rules/0/backendRefs/0");
            JsonNode service = manifest.get("Service", backend.get("name").asText());
            JsonNode port = service.at("/spec/ports/0");
            assertThat(backend.get("port")).isEqualTo(port.get("port"));
            names.append("%s %s%n".formatted(Pods.OUTSIDE, host));
            config.append("backend %s%n".formatted(host));
            for (Pod pod : pods.selectedBy(service)) {
                config.append(
                        "  server %s %s:%d%n".formatted(pod.name(), pod.address(), pod.port(port.get("targetPort"))));
            }
        }
        Path file = Files.writeString(directory.resolve("haproxy.cfg"), config);
        this.pods = pods;
        this.hosts = Files.writeString(directory.resolve("hosts"), names);
        this.process = new ProcessBuilder(pods.outside(hosts, HAPROXY, "-db", "-f", file.toString()))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("haproxy.log").toFile())
                .start();
    }

    void awaitListening() {
        Await.until(
                "HAProxy listens",
                () -> client("bash", "-c", ": </dev/tcp/" + Pods.OUTSIDE + "/443")
                                .exit()
                        == 0);
    }

    /** Runs a program that can resolve only the routes' names, which all lead to the gateway. */
    Command.Result client(String... program) {
        return Command.of(pods.outside(hosts, program)).run();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}

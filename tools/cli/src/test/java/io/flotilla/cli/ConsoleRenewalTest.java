package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.client.tls.CertificateAuthority;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's own clients follow a change of the authority. */
@Tag("full")
class ConsoleRenewalTest {
    @Test
    void theConsoleReachesTheRegistryAfterItsAuthorityHasChanged(@TempDir Path dir) throws Exception {
        Map<String, String> properties = Map.of("schema.registry.listener", FreePorts.address());
        try (ConsoleFixture fixture = new ConsoleFixture(dir, true, properties)) {
            int port = fixture.startConsole(Map.of());
            CertificateAuthority next = CertificateAuthority.create("CN=Next CA");
            Files.writeString(dir.resolve("ca.pem"), next.pem(), StandardOpenOption.APPEND);
            Files.writeString(
                    dir.resolve("node.pem"),
                    next.issue("CN=node", List.of("127.0.0.1"), 30).pem());

            Visitor admin = fixture.visitor(port);
            Await.until(
                    "the login succeeds",
                    () -> admin.submit("/login", "user=admin&password=secret").statusCode() == 303);
            Await.until("the registry answers", () -> admin.get("/schemas").statusCode() == 200);
            assertThat(admin.get("/topics").statusCode()).isEqualTo(200);
        }
    }
}

package io.flotilla.itests.soak;

import io.flotilla.client.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;

/** An authority, and one certificate of it that all brokers share. */
final class Certificates {
    private final CertificateAuthority authority = CertificateAuthority.create("CN=Soak CA");
    private final Path directory;
    private final List<String> hosts;
    private int days = 90;

    Certificates(Path directory, List<String> hosts) throws IOException {
        this.directory = directory;
        this.hosts = hosts;
        Files.writeString(authorityFile(), authority.pem());
        renew();
    }

    Path authorityFile() {
        return directory.resolve("ca.pem");
    }

    Path brokerFile() {
        return directory.resolve("broker.pem");
    }

    /** Replaces the brokers' key and certificate with ones that last longer, and returns their expiry. */
    Instant renew() throws IOException {
        CertificateAuthority.Identity identity = authority.issue("CN=broker", hosts, ++days);
        Path next = Files.writeString(directory.resolve("broker.pem.next"), identity.pem());
        Files.move(next, brokerFile(), StandardCopyOption.ATOMIC_MOVE);
        return identity.chain().get(0).getNotAfter().toInstant();
    }
}

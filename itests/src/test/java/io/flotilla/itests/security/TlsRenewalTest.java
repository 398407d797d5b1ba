package io.flotilla.itests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.net.tls.LinkTrial;
import io.flotilla.broker.net.tls.ListenerTls;
import io.flotilla.client.tls.CertificateAuthority.Identity;
import io.flotilla.itests.security.TestKeys.Authority;
import io.flotilla.itests.security.TestKeys.Kind;
import io.flotilla.log.fs.JdkFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which new files a listener takes, and which it refuses because links between brokers would fail. */
final class TlsRenewalTest {
    private static final Authority OLD = Authority.root(Kind.P_256);
    private static final Authority NEW = Authority.root(Kind.P_384);
    private static final LinkTrial LINKS = new LinkTrial("127.0.0.1", List.of());

    @TempDir
    Path directory;

    private ListenerTls tls;
    private Identity first = OLD.issue(Kind.P_256);

    @ParameterizedTest
    @ValueSource(strings = {"none", "requested", "required"})
    void aNewAuthorityMustBeTrustedFirst(String clientAuth) throws IOException {
        start(clientAuth);
        Identity renewed = NEW.issue(Kind.P_256);
        present(renewed);
        assertRefused(LINKS, "lacks the authority");

        trust(OLD, NEW);
        assertTaken(LINKS, renewed);
        trust(NEW);
        assertTaken(LINKS, renewed);
    }

    @Test
    void theAuthorityInUseCannotBeDropped() throws IOException {
        start("none");
        trust(NEW);
        assertRefused(LINKS, "lacks the authority");
        trust(OLD);
        assertTaken(LINKS, first);
    }

    @Test
    void aListenerWithoutLinksTakesAnyAuthority() throws IOException {
        start("none");
        Identity renewed = NEW.issue(Kind.P_256);
        present(renewed);
        assertTaken(null, renewed);
    }

    @Test
    void aBrokerThatNeverTrustedItselfStillRenews() throws IOException {
        first = NEW.issue(Kind.P_256);
        start("none");
        Identity renewed = NEW.issue(Kind.P_256);
        present(renewed);
        assertTaken(LINKS, renewed);
    }

    @Test
    void theSubjectMustStayABrokers() throws IOException {
        start("required");
        X500Principal subject = first.chain().get(0).getSubjectX500Principal();
        LinkTrial bySubject = new LinkTrial("127.0.0.1", List.of(subject));
        present(OLD.issue("CN=other", Kind.P_256.pair(), false));
        assertRefused(bySubject, "CN=other is not in inter.broker.subjects");

        Identity renewed = OLD.issue(Kind.P_256);
        present(renewed);
        assertTaken(bySubject, renewed);
    }

    @Test
    void anExpiredCertificateReplacesNoValidOne() throws IOException {
        start("none");
        present(OLD.signingFor(Duration.ofHours(-1)).issue(Kind.P_256));
        assertRefused(null, "is valid only from");
    }

    @Test
    void anExpiredCertificateCanBeRenewed() throws IOException {
        first = OLD.signingFor(Duration.ofHours(-1)).issue(Kind.P_256);
        start("required");
        Identity renewed = OLD.issue(Kind.P_256);
        present(renewed);
        assertTaken(LINKS, renewed);
    }

    private void start(String clientAuth) throws IOException {
        present(first);
        trust(OLD);
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id",
                "1",
                "listeners",
                "SSL://127.0.0.1:0",
                "ssl.client.auth",
                clientAuth,
                "ssl.keystore.location",
                directory.resolve("own.pem").toString(),
                "ssl.truststore.location",
                directory.resolve("ca.pem").toString()));
        tls = new ListenerTls(
                config.listeners().interBroker().settings(), new JdkFileSystem(), new SystemClock(), true);
    }

    private void present(Identity identity) throws IOException {
        Files.writeString(directory.resolve("own.pem"), identity.pem());
    }

    private void trust(Authority... authorities) throws IOException {
        StringBuilder pem = new StringBuilder();
        for (Authority authority : authorities) {
            pem.append(authority.own().chainPem());
        }
        Files.writeString(directory.resolve("ca.pem"), pem);
    }

    private void assertRefused(LinkTrial trial, String why) {
        var before = tls.engines();
        tls.reload(trial);
        assertThat(tls.reloadFailure()).contains(why);
        assertThat(tls.engines()).isSameAs(before);
    }

    private void assertTaken(LinkTrial trial, Identity identity) {
        tls.reload(trial);
        assertThat(tls.reloadFailure()).isEmpty();
        assertThat(tls.engines().certificate()).isEqualTo(identity.chain().get(0));
    }
}

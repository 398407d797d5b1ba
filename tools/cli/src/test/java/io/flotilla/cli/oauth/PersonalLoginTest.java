package io.flotilla.cli.oauth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.oauth.BearerToken;
import io.flotilla.broker.oauth.Discovery;
import io.flotilla.broker.oauth.IssuerHttp;
import io.flotilla.broker.oauth.OAuthClient;
import io.flotilla.broker.oauth.OAuthException;
import io.flotilla.broker.oauth.RenewingToken;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The device flow and the renewal of stored tokens, by a clock that the test sets. */
class PersonalLoginTest {
    private volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private FakeIssuer issuer;
    private TokenFile file;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        issuer = new FakeIssuer();
        file = new TokenFile(dir.resolve("work.properties"));
        store("first");
    }

    @AfterEach
    void stop() {
        issuer.close();
    }

    private void store(String refreshToken) throws IOException {
        file.write(new TokenFile.Tokens(
                "cli at " + issuer.url(),
                new BearerToken("stored", now.plusSeconds(75), now.plusSeconds(100)),
                refreshToken));
    }

    private RenewingToken command(String url) {
        return new PersonalLogin(
                        "work", file, Map.of("oidc.issuer.url", url, "oidc.client.id", "cli"), () -> now, warning -> {})
                .tokens();
    }

    @Test
    void commandsShareOneRenewal() {
        RenewingToken first = command(issuer.url());
        RenewingToken second = command(issuer.url());
        assertThat(first.get()).isEqualTo("stored");

        now = now.plusSeconds(75);
        CompletableFuture<String> other = CompletableFuture.supplyAsync(second, Thread::startVirtualThread);
        assertThat(first.get()).isNotEqualTo("stored").isEqualTo(other.join());
        assertThat(issuer.posted).singleElement().asString().contains("refresh_token=first");

        now = now.plusSeconds(75);
        issuer.errors.add("invalid_grant");
        assertThatThrownBy(second::get).hasMessageContaining("flotilla profile login work");
        assertThat(issuer.posted.get(1)).contains("refresh_token=s3cret-1");
    }

    @Test
    void anOutageMattersOnlyAfterTheExpiryAndKeepsTheLogin() {
        RenewingToken tokens = command(issuer.url());
        issuer.errors.addAll(List.of("outage", "outage"));
        now = now.plusSeconds(95);
        assertThat(List.of(tokens.get(), tokens.get())).containsOnly("stored");

        now = now.plusSeconds(5);
        assertThatThrownBy(tokens::get)
                .isInstanceOfSatisfying(
                        OAuthException.class, e -> assertThat(e.isOutage()).isTrue());
        assertThat(tokens.get()).startsWith("eyJ");
    }

    @Test
    void withoutARefreshTokenTheLoginEndsWithItsToken() throws IOException {
        store("");
        now = now.plusSeconds(99);
        assertThat(command(issuer.url()).get()).isEqualTo("stored");
        now = now.plusSeconds(1);
        assertThatThrownBy(command(issuer.url())::get).hasMessageContaining("has expired");
    }

    @Test
    void anotherIssuerGetsNoTokens() {
        assertThatThrownBy(command(issuer.url() + "/other")::get).hasMessageContaining("is not logged in");
    }

    @Test
    void pollingSlowsDownOnRequestAndEndsWithARefusalOrTheCode() {
        IssuerHttp http = new IssuerHttp(null, Duration.ofSeconds(60));
        OAuthClient client = new OAuthClient(
                http,
                "cli",
                "",
                () -> OAuthClient.SecretIn.FORM,
                new OAuthClient.PropertyNames("id", "secret", "scopes"));
        DeviceFlow flow = new DeviceFlow(
                client, new Discovery(http, issuer.url(), "issuer", () -> now), List.of(), "", () -> now);
        issuer.errors.addAll(
                List.of("authorization_pending", "slow_down", "outage", "access_denied", "authorization_pending"));

        for (int seconds : new int[] {1, 6, 11}) {
            assertThat(flow.poll()).isEmpty();
            assertThat(flow.interval()).hasSeconds(seconds);
        }
        assertThatThrownBy(flow::poll).hasMessageContaining("access_denied");
        now = now.plusSeconds(61);
        assertThatThrownBy(flow::poll).hasMessageContaining("The code expired");
    }
}

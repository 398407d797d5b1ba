package io.flotilla.iceberg.catalog;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.env.SystemClock;
import io.flotilla.iceberg.TableCluster;
import io.flotilla.iceberg.catalog.CatalogServer.Refusal;
import io.flotilla.iceberg.catalog.CatalogServer.Request;
import io.flotilla.iceberg.rows.TableLayout;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.iceberg.rest.HTTPClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An issuer without token exchange. The catalog's server also plays the signer and the store. */
final class TokenRenewalTest {
    @AutoClose
    private final CatalogServer server = new CatalogServer();

    private final String uri = server.clientProperties().get("uri");
    private final Map<String, String> properties = new HashMap<>(server.s3ClientProperties());
    private final AtomicInteger logins = new AtomicInteger();

    TokenRenewalTest() throws IOException {
        properties.put("credential", "app:made-up");
        server.intercept(this::answer);
    }

    @Test
    void aTokenIsRenewedBeforeItExpiresAndOutlivesAnOutageOfTheIssuer() throws IOException {
        AtomicLong nanos = new AtomicLong();
        CatalogLogin login = new CatalogLogin(properties, nanos::get);
        try (HTTPClient http = HTTPClient.builder(Map.of()).uri(uri).build()) {
            assertThat(login.token(http)).isEqualTo("token-1");
            nanos.set(SECONDS.toNanos(800));
            assertThat(login.token(http)).isEqualTo("token-1");

            nanos.set(SECONDS.toNanos(950));
            server.intercept(request -> {
                throw new Refusal(400, "away");
            });
            assertThatThrownBy(() -> login.token(http)).hasMessageContaining("away");
            assertThat(login.token(http)).isEqualTo("token-1");

            nanos.set(SECONDS.toNanos(960));
            server.intercept(this::answer);
            assertThat(login.token(http)).isEqualTo("token-2");
        }
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"/tables/t, 419", "/sign, 401", "/credentials, 403"})
    void aRefusedTokenIsReplaced(String path, int status) throws InterruptedException {
        properties.put("s3.remote-signing-enabled", "" + path.equals("/sign"));
        properties.put("signer.endpoint", "v1/sign");
        properties.put("client.refresh-credentials-endpoint", uri + "/v1/credentials");
        properties.put("http-client.type", "urlconnection");
        server.buildTable("lake.t", TableLayout.schema())
                .withLocation("s3://v1/t")
                .create();
        server.intercept(request -> {
            if (request.path().endsWith(path) && !"Bearer token-2".equals(request.authorization())) {
                throw new Refusal(status, "revoked");
            }
            return answer(request);
        });
        try (CatalogClient client = new CatalogClient(properties, Long.MAX_VALUE, new SystemClock())) {
            TableCluster.await(() -> {
                try {
                    client.load("lake.t").io().deleteFile("s3://v1/object");
                } catch (RuntimeException e) {
                    client.noteFailure(e);
                    throw new AssertionError(e);
                }
            });
        }
        assertThat(logins).hasValue(2);
    }

    private Object answer(Request request) {
        return switch (request.path()) {
            case "/v1/oauth/tokens" -> {
                if (!request.body().contains("grant_type=client_credentials")) {
                    throw new Refusal(400, "unsupported_grant_type");
                }
                yield Map.of(
                        "access_token",
                        "token-" + logins.incrementAndGet(),
                        "token_type",
                        "bearer",
                        "expires_in",
                        1000);
            }
            case "/v1/sign" -> Map.of("uri", uri + "/v1/object", "headers", Map.of("Authorization", List.of("signed")));
            case "/v1/credentials" -> {
                var keys = Map.of(
                        "s3.access-key-id",
                        "vended",
                        "s3.secret-access-key",
                        "made-up",
                        "s3.session-token",
                        "made-up",
                        "s3.session-token-expires-at-ms",
                        "" + (System.currentTimeMillis() + 3_600_000));
                yield Map.of("storage-credentials", List.of(Map.of("prefix", "s3", "config", keys)));
            }
            case "/v1/object" -> Map.of();
            default -> null;
        };
    }
}

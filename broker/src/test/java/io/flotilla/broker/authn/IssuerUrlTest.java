package io.flotilla.broker.authn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.flotilla.broker.LoggedLines;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.oauth.IssuerHttp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The query of an issuer's URL may hold a secret. It goes to the issuer, and into no message. */
final class IssuerUrlTest {
    private final List<String> queries = new CopyOnWriteArrayList<>();
    private HttpServer issuer;

    @BeforeEach
    void answerWithTheStatusThatThePathNames() throws IOException {
        issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer.createContext("/", exchange -> {
            try (exchange) {
                queries.add(exchange.getRequestURI().getQuery());
                exchange.sendResponseHeaders(
                        Integer.parseInt(exchange.getRequestURI().getPath().substring(1)), 0);
                exchange.getResponseBody().write("no keys".getBytes(UTF_8));
            }
        });
        issuer.start();
    }

    @AfterEach
    void stop() {
        issuer.stop(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 403, 404})
    void aFailedFetchOfKeysLogsNoQuery(int status) {
        assertThat(failedFetch(url(status) + "?key=hunter2"))
                .contains(url(status) + "?[hidden]: ", "Exception")
                .doesNotContain("hunter2");
        assertThat(queries).containsExactly("key=hunter2");
    }

    @Test
    void aUrlWithoutAQueryIsLoggedWhole() {
        assertThat(failedFetch(url(404))).contains("from " + url(404) + ": ").doesNotContain("hidden");
    }

    @Test
    void aFailedRequestForATokenNamesNoQuery() {
        IssuerHttp http = new IssuerHttp(null, Duration.ofSeconds(60));

        assertThatThrownBy(() -> http.get(url(503) + "?key=hunter2"))
                .hasMessageContaining(url(503) + "?[hidden] failed: status 503");
    }

    private String url(int status) {
        return "http://127.0.0.1:" + issuer.getAddress().getPort() + "/" + status;
    }

    /** Returns the line that the broker logs. */
    private static String failedFetch(String url) {
        TestLoop loop = new TestLoop();
        try (LoggedLines log = new LoggedLines(IssuerKeys.class)) {
            CompletableFuture<Boolean> fetched =
                    new IssuerKeys(URI.create(url), 3_600_000, loop, Runnable::run, loop).refresh();
            loop.advance(1);
            assertThat(fetched).isCompletedWithValue(false);
            return String.join("\n", log.lines());
        }
    }
}

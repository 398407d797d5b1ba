package io.flotilla.itests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.FeatureBroker;
import io.flotilla.itests.harness.SharedCluster;
import io.flotilla.itests.harness.TestCertificates;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.CookieManager;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The console over HTTPS, without a browser. */
@ExtendWith(SharedCluster.class)
final class ConsoleSmokeTest {
    private static final Pattern TOKEN = Pattern.compile("name=\"csrf\" value=\"([^\"]+)\"");

    @Test
    void recordsAreShownOnlyAfterALogin(FeatureBroker broker) throws Exception {
        broker.cli().out("topic create browsed -p 1");
        broker.clients().produce(new TopicPartition("browsed", 0), "a coil of rope");
        JdkSslContext tls = (JdkSslContext) SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(TestCertificates.CA_FILE.toFile())
                .build();
        HttpClient http = HttpClient.newBuilder()
                .sslContext(tls.context())
                .cookieHandler(new CookieManager())
                .followRedirects(HttpClient.Redirect.NORMAL)
                .build();
        HttpRequest.Builder records = HttpRequest.newBuilder(broker.console().resolve("/topics/browsed/records"));

        String loginPage = send(http, records);
        assertThat(loginPage).contains("Log in").doesNotContain("a coil of rope");

        Account admin = broker.cluster().admin();
        String token =
                TOKEN.matcher(loginPage).results().findFirst().orElseThrow().group(1);
        String form = "csrf=%s&user=%s&password=%s"
                .formatted(URLEncoder.encode(token, StandardCharsets.UTF_8), admin.name(), admin.password());
        send(
                http,
                HttpRequest.newBuilder(broker.console().resolve("/login"))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(form)));

        assertThat(send(http, records)).contains("a coil of rope");
    }

    private static String send(HttpClient http, HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response =
                http.send(request.timeout(Await.SOON).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}

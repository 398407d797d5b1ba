package io.flotilla.broker.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.flotilla.wire.text.UrlSecrets;
import java.io.ByteArrayOutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.text.ParseException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Requests to the issuer, limited in time and size. They block, follow no redirect, and throw {@link OAuthException}. Thread-safe. */
public final class IssuerHttp {
    private static final int MAX_BYTES = 1 << 20;
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");

    private final Duration timeout;
    private final HttpClient http;

    /** The map is empty if the body is no JSON object. */
    public record Answer(int status, Map<String, Object> json) {
        /** Returns a member; empty if it is missing or no text. */
        public String text(String name) {
            return json.get(name) instanceof String text ? text : "";
        }

        /** Returns a member that counts seconds, if it is positive. Some issuers write it as a text. */
        public Optional<Duration> seconds(String name) {
            String digits = json.get(name) instanceof Number number ? Long.toString(number.longValue()) : text(name);
            return digits.matches("[1-9]\\d{0,9}")
                    ? Optional.of(Duration.ofSeconds(Long.parseLong(digits)))
                    : Optional.empty();
        }
    }

    /** Trusts the JDK's authorities if {@code tls} is null. The timeout is for a whole request. */
    public IssuerHttp(@Nullable SSLContext tls, Duration timeout) {
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
        this.timeout = timeout;
        this.http = (tls == null ? builder : builder.sslContext(tls)).build();
    }

    /** Whether secrets may go to this URL: it uses HTTPS, or HTTP within this machine. */
    public static boolean isSafe(String url) {
        try {
            URI uri = new URI(url);
            return uri.getHost() != null
                    && uri.getUserInfo() == null
                    && uri.getFragment() == null
                    && ("https".equals(uri.getScheme())
                            || ("http".equals(uri.getScheme())
                                    && LOOPBACK.matcher(uri.getHost()).matches()));
        } catch (URISyntaxException e) {
            return false;
        }
    }

    public Answer get(String url) {
        return send(HttpRequest.newBuilder(URI.create(url)));
    }

    Answer post(String url, Map<String, String> form, @Nullable String authorization) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(encode(form)));
        return send(authorization == null ? request : request.header("Authorization", authorization));
    }

    public static String encode(Map<String, String> form) {
        return form.entrySet().stream()
                .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), UTF_8))
                .collect(Collectors.joining("&"));
    }

    private Answer send(HttpRequest.Builder builder) {
        HttpRequest request = builder.header("Accept", "application/json").build();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        CompletableFuture<HttpResponse<Void>> response = http.sendAsync(
                request,
                HttpResponse.BodyHandlers.ofByteArrayConsumer(chunk -> chunk.ifPresent(bytes -> add(body, bytes))));
        String problem;
        try {
            int status = response.get(timeout.toSeconds(), TimeUnit.SECONDS).statusCode();
            if (status < 500 && status != 429) {
                return new Answer(status, parse(body.toString(UTF_8)));
            }
            problem = "status " + status;
        } catch (TimeoutException e) {
            problem = "no answer within " + timeout.toSeconds() + " s";
        } catch (ExecutionException e) {
            problem = describe(Objects.requireNonNullElse(e.getCause(), e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            problem = "interrupted";
        } finally {
            response.cancel(true);
        }
        throw OAuthException.outage("The request to the issuer at "
                + UrlSecrets.hide(request.uri().toString()) + " failed: " + problem + ".");
    }

    private static String describe(Throwable cause) {
        if (cause instanceof SSLException) {
            return cause.getMessage() + "; check the trust store for the issuer, and its password";
        }
        return cause instanceof ConnectException ? "cannot connect" : String.valueOf(cause.getMessage());
    }

    private static void add(ByteArrayOutputStream body, byte[] bytes) {
        if (body.size() + bytes.length > MAX_BYTES) {
            throw new IllegalStateException("the response exceeds 1 MiB");
        }
        body.writeBytes(bytes);
    }

    private static Map<String, Object> parse(String body) {
        try {
            return Objects.requireNonNullElse(JSONObjectUtils.parse(body), Map.of());
        } catch (ParseException e) {
            return Map.of();
        }
    }
}

package io.flotilla.console.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.ByteArrayOutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.text.ParseException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Requests to the issuer, limited in time and size. They block, follow no redirect, and throw {@link OidcException}. Thread-safe. */
final class IssuerHttp {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_BYTES = 1 << 20;

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(TIMEOUT)
            .build();

    /** The map is empty if the body is no JSON object. */
    record Answer(int status, Map<String, Object> json) {
        /** Returns a member; empty if it is missing or no text. */
        String text(String name) {
            return json.get(name) instanceof String text ? text : "";
        }
    }

    Answer get(String url) {
        return send(HttpRequest.newBuilder(URI.create(url)));
    }

    Answer post(String url, Map<String, String> form, @Nullable String authorization) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(encode(form)));
        return send(authorization == null ? request : request.header("Authorization", authorization));
    }

    static String encode(Map<String, String> form) {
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
            int status = response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).statusCode();
            if (status < 500 && status != 429) {
                return new Answer(status, parse(body.toString(UTF_8)));
            }
            problem = "status " + status;
        } catch (TimeoutException e) {
            problem = "no answer within " + TIMEOUT.toSeconds() + " s";
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            problem = cause instanceof ConnectException ? "cannot connect" : String.valueOf(cause.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            problem = "the console is stopping";
        } finally {
            response.cancel(true);
        }
        throw OidcException.outage("The request to the issuer at " + request.uri() + " failed: " + problem + ".");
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

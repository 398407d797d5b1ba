package io.flotilla.schemas.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** HTTP connections to one registry. It follows no redirect, so credentials reach only the given addresses. Thread-safe. */
public final class RegistryHttp {
    static final int MAX_RESPONSE_BYTES = 16 << 20;

    private static final String MEDIA_TYPE = "application/vnd.schemaregistry.v1+json";

    private final List<String> bases;
    private final Duration timeout;
    private final HttpClient http;

    /** The index of the address that answered last. */
    private volatile int current;

    /**
     * @param tls null for the JDK's trust
     * @param timeout for a whole exchange with one address
     */
    public RegistryHttp(List<String> bases, @Nullable SSLContext tls, Duration timeout) {
        this.bases = List.copyOf(bases);
        this.timeout = timeout;
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(timeout.dividedBy(2));
        this.http = (tls == null ? builder : builder.sslContext(tls)).build();
    }

    /** Returns a transport that sends these headers, such as Authorization, with every request. */
    public Transport with(Map<String, String> headers) {
        return (method, target, json) -> {
            HttpRequest.Builder request = HttpRequest.newBuilder()
                    .header("Accept", MEDIA_TYPE + ", application/json")
                    .header("Confluent-Accept-Unknown-Properties", "true");
            headers.forEach(request::header);
            if (json == null) {
                request.method(method, HttpRequest.BodyPublishers.noBody());
            } else {
                request.header("Content-Type", MEDIA_TYPE).method(method, HttpRequest.BodyPublishers.ofString(json));
            }
            return send(request, target, method.equals("GET"));
        };
    }

    /** Tries the next address only if that cannot apply a change twice. */
    private Transport.Reply send(HttpRequest.Builder request, String target, boolean repeatable) {
        int first = current;
        for (int tried = 1; ; tried++) {
            int index = (first + tried - 1) % bases.size();
            String base = bases.get(index);
            try {
                Transport.Reply reply =
                        exchange(request.uri(URI.create(base + target)).build());
                current = index;
                return reply;
            } catch (IOException e) {
                boolean unsent = e instanceof ConnectException || e instanceof HttpConnectTimeoutException;
                if (tried == bases.size() || !(repeatable || unsent)) {
                    throw new RegistryException(0, "the schema registry at " + base + " " + describe(e));
                }
            }
        }
    }

    private Transport.Reply exchange(HttpRequest request) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        // A request's own timeout ends with the response's headers.
        CompletableFuture<HttpResponse<Void>> pending = http.sendAsync(
                request,
                HttpResponse.BodyHandlers.ofByteArrayConsumer(chunk -> chunk.ifPresent(bytes -> add(body, bytes))));
        try {
            int status = pending.get(timeout.toMillis(), TimeUnit.MILLISECONDS).statusCode();
            return new Transport.Reply(status, body.toString(UTF_8));
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw cause instanceof IOException io ? io : new IOException(cause.getMessage(), cause);
        } catch (TimeoutException e) {
            throw new HttpTimeoutException("timed out");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryException(0, "interrupted while waiting for the schema registry");
        } finally {
            pending.cancel(true);
        }
    }

    private static String describe(IOException e) {
        if (e instanceof HttpTimeoutException) {
            return "did not answer in time";
        }
        if (e instanceof ConnectException) {
            return "cannot be reached; check the address, and that the registry runs";
        }
        if (e instanceof SSLException) {
            return "failed the TLS handshake: " + e.getMessage();
        }
        return "sent no usable response: " + e.getMessage();
    }

    private static void add(ByteArrayOutputStream body, byte[] bytes) {
        if (bytes.length > MAX_RESPONSE_BYTES - body.size()) {
            throw new IllegalStateException("it exceeds " + (MAX_RESPONSE_BYTES >> 20) + " MiB");
        }
        body.writeBytes(bytes);
    }
}

package io.flotilla.registry.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.http.server.Request;
import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.http.server.ServerOptions;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.broker.security.audit.AuditEvent;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import io.flotilla.registry.state.RegistryState;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Takes a request through its login, its route and its endpoint, and turns the result or the refusal into a response. Thread-safe. */
public final class RestApi {

    private static final int MAX_RESPONSE_BYTES = 16 << 20;

    /** What a request costs beside its body. Requests go on after their connection has closed, so that limit does not bound them. */
    private static final int REQUEST_BYTES = 8 << 10;

    private static final long BODIES_IN_FLIGHT = 32;

    private final Backend backend;
    private final Admission admission;
    private final RequestCounts counts;
    private final Routes routes = new Routes();
    private final long maxBytesInFlight;
    private final AtomicLong bytesInFlight = new AtomicLong();

    public RestApi(Backend backend, Admission admission, RequestCounts counts, ServerOptions options) {
        this.backend = backend;
        this.admission = admission;
        this.counts = counts;
        this.maxBytesInFlight =
                BODIES_IN_FLIGHT * options.maxBodyBytes() + (long) REQUEST_BYTES * options.maxConnections();
        Formats formats = new Formats(backend.parsed);
        ServerRoutes.addTo(routes, backend);
        new SchemaRoutes(formats).addTo(routes);
        new SubjectRoutes(backend, formats).addTo(routes);
        new CandidateRoutes(backend, formats).addTo(routes);
        new SettingRoutes(backend).addTo(routes);
    }

    /** Returns the response for a refusal by the HTTP server itself. */
    public static Response refusal(int status, String message) {
        return error(status, status, message, MediaTypes.DEFAULT);
    }

    /** Never blocks. */
    public CompletableFuture<Response> answer(Request request) {
        String type = MediaTypes.ofResponse(request.header("accept"));
        long bytes = REQUEST_BYTES + HeapSize.ofCharacters(request.body());
        boolean fits = bytesInFlight.addAndGet(bytes) <= maxBytesInFlight;
        return completedFuture(request)
                .thenCompose(arrived -> {
                    if (!fits) {
                        throw Code.BUSY.because(
                                "The registry has too many requests in progress. Try again in a moment.");
                    }
                    backend.requireOpen();
                    return admission.admit(arrived);
                })
                .thenComposeAsync(caller -> dispatch(request, caller, type), backend.answers)
                .thenApplyAsync(
                        result -> success(result, Objects.requireNonNullElse(type, MediaTypes.DEFAULT)),
                        backend.answers)
                .exceptionally(failure -> failure(failure, Objects.requireNonNullElse(type, MediaTypes.DEFAULT)))
                .whenComplete((response, failure) -> bytesInFlight.addAndGet(-bytes));
    }

    private CompletableFuture<?> dispatch(Request request, AuditEvent.Caller caller, @Nullable String responseType) {
        Routes.Match match = routes.find(request);
        if (!request.body().isEmpty() && !MediaTypes.isReadable(request.header("content-type"))) {
            throw Code.UNSUPPORTED_MEDIA_TYPE.because("HTTP 415 Unsupported Media Type");
        }
        if (responseType == null) {
            throw Code.NOT_ACCEPTABLE.because("HTTP 406 Not Acceptable");
        }
        Rights rights = new Rights(caller.principal(), backend.core.permissions(caller), backend.parsed);
        Call call =
                new Call(request, caller, rights, match.context(), match.variables(), Call.parseQuery(request.query()));
        Routes.Route route = match.route();
        return route.needs() == Routes.Needs.NOTHING
                ? route.endpoint().answer(call, RegistryState.EMPTY)
                : backend.run(
                        call,
                        route.needs() == Routes.Needs.PARSER
                                || !call.text("format").isBlank(),
                        route.endpoint());
    }

    private Response success(Object result, String type) {
        Response response;
        if (result instanceof Routes.Verbatim verbatim) {
            response = Response.of(verbatim.status(), type, verbatim.text().getBytes(UTF_8));
        } else {
            response =
                    Response.of(200, type, result instanceof Stream<?> elements ? array(elements) : Json.bytes(result));
        }
        counts.count(200);
        return response;
    }

    private static byte[] array(Stream<?> elements) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write('[');
        elements.forEachOrdered(element -> {
            if (out.size() > MAX_RESPONSE_BYTES) {
                throw Code.UNPROCESSABLE.because("The list has more than " + MAX_RESPONSE_BYTES
                        + " bytes. Read it in parts, with offset and limit.");
            }
            if (out.size() > 1) {
                out.write(',');
            }
            out.writeBytes(Json.bytes(element));
        });
        out.write(']');
        return out.toByteArray();
    }

    private Response failure(Throwable failure, String type) {
        RegistryException refusal = RegistryException.in(failure);
        counts.count(refusal == null ? 500 : refusal.code().status());
        if (refusal == null) {
            throw new CompletionException(failure);
        }
        int status = refusal.code().status();
        Response response = error(status, refusal.code().number(), refusal.getMessage(), type);
        return switch (status) {
            case 401 -> response.with("www-authenticate", admission.challenge());
            case 429, 503 -> response.with("retry-after", "1");
            default -> response;
        };
    }

    private static Response error(int status, int code, String message, String type) {
        return Response.of(
                status, type, Json.bytes(Json.object().put("error_code", code).put("message", message)));
    }
}

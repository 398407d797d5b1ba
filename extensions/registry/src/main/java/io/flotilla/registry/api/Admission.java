package io.flotilla.registry.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.authn.Authenticator;
import io.flotilla.broker.authn.RequestLogins;
import io.flotilla.broker.authn.SaslStep;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.http.server.HostNames;
import io.flotilla.broker.http.server.RelayedAddress;
import io.flotilla.broker.http.server.Request;
import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.audit.AuditEvent;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryException.Code;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Decides who sent a request, and keeps web pages out. Thread-safe. */
public final class Admission {
    private final Authenticator authenticator;
    private final RequestLogins logins;
    private final Set<String> hostNames;
    private final boolean checksEveryHost;
    private final EventLoop timers;

    /**
     * Takes the authenticator of the listener whose logins hold.
     *
     * @param hostNames in lower case
     * @param checksEveryHost false where programs use names that the broker cannot know, such as a service's; only browsers are checked then
     */
    public Admission(Authenticator authenticator, Set<String> hostNames, boolean checksEveryHost, EventLoop timers) {
        this.authenticator = authenticator;
        this.logins = authenticator.newRequestLogins();
        this.hostNames = hostNames;
        this.checksEveryHost = checksEveryHost;
        this.timers = timers;
    }

    /** The value of {@code WWW-Authenticate}. */
    String challenge() {
        return (logins.takesPasswords() ? "Basic" : "Bearer") + " realm=\"schema-registry\"";
    }

    /** Returns the sender; throws or fails with a {@link RegistryException}. */
    CompletableFuture<AuditEvent.Caller> admit(Request request) {
        refuseWebPages(request);
        Optional<String> vouched = RelayedAddress.userOf(request);
        if (vouched.isPresent()) {
            return completedFuture(caller(request, Principal.user(vouched.get()), Groups.NONE));
        }
        if (!authenticator.settings().protocol().usesSasl()) {
            Principal principal = authenticator
                    .identify(request.certificate(), request.remoteHost())
                    .orElseThrow(() -> Code.UNAUTHENTICATED.because(
                            "No rule of ssl.principal.mapping.rules matches the certificate"));
            return completedFuture(caller(request, principal, Groups.NONE));
        }
        return logIn(request).thenCompose(step -> {
            if (step instanceof SaslStep.Success success) {
                return completedFuture(caller(request, Principal.user(success.user()), success.groups()));
            }
            if (step instanceof SaslStep.Unavailable unavailable) {
                throw Code.UNAVAILABLE.because("The login cannot be checked now: " + unavailable.reason());
            }
            CompletableFuture<AuditEvent.Caller> refused = new CompletableFuture<>();
            RegistryException refusal = Code.UNAUTHENTICATED.because(((SaslStep.Failure) step).message());
            timers.schedule(() -> refused.completeExceptionally(refusal), authenticator.failureDelayMs());
            return refused;
        });
    }

    private static AuditEvent.Caller caller(Request request, Principal principal, Groups groups) {
        return new AuditEvent.Caller(principal, groups, request.remoteHost(), null, "SchemaRegistry");
    }

    /** Browsers name the page's origin in every request that could change something. */
    private void refuseWebPages(Request request) {
        String host = request.header("host");
        String origin = request.header("origin");
        if ((checksEveryHost || !origin.isEmpty()) && !host.isEmpty() && !HostNames.allows(hostNames, host)) {
            throw Code.FORBIDDEN.because(
                    "The registry does not answer under this host name. Add it to schema.registry.allowed.hosts.");
        }
        if (!origin.isEmpty() && !origin.replaceFirst("^https?://", "").equalsIgnoreCase(host)) {
            throw Code.FORBIDDEN.because("The registry does not answer the pages of other sites.");
        }
    }

    private CompletableFuture<SaslStep> logIn(Request request) {
        String[] header = request.header("authorization").strip().split(" +", 2);
        if (header.length == 2 && header[0].equalsIgnoreCase("Bearer")) {
            return logins.token(header[1], request.remoteHost());
        }
        String[] basic = header.length == 2 && header[0].equalsIgnoreCase("Basic")
                ? decode(header[1]).split(":", 2)
                : new String[0];
        if (basic.length != 2) {
            throw Code.UNAUTHENTICATED.because(
                    "The registry needs a login: a user of the cluster (Basic), or a token (Bearer)");
        }
        return logins.password(basic[0], basic[1], request.remoteHost());
    }

    private static String decode(String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64), UTF_8);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }
}

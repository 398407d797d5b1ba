package io.flotilla.broker.authn;

import io.flotilla.broker.authn.SaslStep.Failure;
import io.flotilla.broker.authn.SaslStep.Success;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metadata.security.ScramUsers;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The logins of one connection: its mechanism, its user, and when its session ends. A re-authentication (KIP-368) must keep the
 * mechanism and the user. Reports every outcome. Lives on the connection's loop.
 */
public final class SaslSession {
    /** The syntax of RFC 4422; any other name stays out of the logs. */
    private static final Pattern MECHANISM_NAME = Pattern.compile("[A-Z0-9_-]{1,20}");

    private static final long REAUTHENTICATION_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Clients renew a session after 80 % of its lifetime at the earliest. */
    private static final long SHORT_SESSION_MS = 1_250;

    private final ListenerSettings settings;
    private final Map<String, Supplier<SaslExchange>> mechanisms;
    private final String address;
    private final LoginEvents events;
    private final Clock clock;
    private final UserSessions sessions;
    private final Runnable close;

    private String mechanism = "none";
    /** Null unless a login is under way. */
    private @Nullable SaslExchange exchange;
    /** Null until the first login succeeds. */
    private @Nullable String user;

    private boolean closed;
    private long loggedInNanos;
    private long nextReauthenticationNanos;
    private long lifetimeMs = Success.UNLIMITED;

    SaslSession(
            ListenerSettings settings,
            Map<String, Supplier<SaslExchange>> mechanisms,
            String address,
            LoginEvents events,
            Clock clock,
            UserSessions sessions,
            Runnable close) {
        this.sessions = sessions;
        this.close = close;
        this.settings = settings;
        this.mechanisms = mechanisms;
        this.address = address;
        this.events = events;
        this.clock = clock;
        this.nextReauthenticationNanos = clock.nanoTime();
    }

    /** Starts a login. Returns false, and reports the failure, if the listener does not offer the mechanism. */
    public boolean begin(String requested) {
        if (user != null) {
            nextReauthenticationNanos = clock.nanoTime() + REAUTHENTICATION_INTERVAL_NANOS;
        }
        Supplier<SaslExchange> offered = mechanisms.get(requested);
        if (offered == null) {
            mechanism = MECHANISM_NAME.matcher(requested).matches() ? requested : "malformed";
            refuse("the mechanism is not in " + SaslProperties.MECHANISMS);
            return false;
        }
        if (user != null && !requested.equals(mechanism)) {
            Failure failure = Failure.of(user, "a re-authentication must keep the mechanism " + mechanism);
            exchange = (token, from) -> CompletableFuture.completedFuture(failure);
        } else {
            mechanism = requested;
            exchange = offered.get();
        }
        return true;
    }

    /**
     * Evaluates the next token of the login that {@link #begin} started.
     *
     * @return completes on {@code loop} and never fails; a success carries the lifetime of the session
     */
    public CompletableFuture<SaslStep> evaluate(byte[] token, Executor loop) {
        // Read first, so that a password that is replaced during its check counts as the old one.
        ScramUsers before = sessions.users();
        CompletableFuture<SaslStep> step;
        try {
            step = Objects.requireNonNull(exchange).evaluate(token, address);
        } catch (MalformedTokenException e) {
            step = CompletableFuture.completedFuture(Failure.of(user, Objects.requireNonNull(e.getMessage())));
        } catch (RuntimeException e) {
            step = CompletableFuture.failedFuture(e);
        }
        return step.exceptionally(this::broke).thenApplyAsync(result -> conclude(result, before), loop);
    }

    /** Reports a client that broke the protocol of logins. The reason must contain no text from the client. */
    public void refuse(String reason) {
        events.failed(settings.name(), address, mechanism, Failure.of(user, reason));
    }

    /**
     * Whether the client may ask for a re-authentication now: its session has an end, and it has started none in the last second. A
     * session too short for that rule may always ask, and waits for {@link #reauthenticationDelayMs}.
     */
    public boolean mayReauthenticate() {
        return isLimited() && (lifetimeMs <= SHORT_SESSION_MS || reauthenticationDelayMs() == 0);
    }

    /** Returns the milliseconds until the next login may begin. */
    public long reauthenticationDelayMs() {
        long nanos = nextReauthenticationNanos - clock.nanoTime();
        return nanos <= 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos - 1) + 1;
    }

    /** Returns whether the session still holds; if not, reports its expiry. */
    public boolean admitsRequest() {
        if (isLimited() && clock.nanoTime() - loggedInNanos >= TimeUnit.MILLISECONDS.toNanos(lifetimeMs)) {
            events.expired(address);
            return false;
        }
        return true;
    }

    /** Call this when the connection has closed. */
    public void closed() {
        closed = true;
        if (user != null) {
            sessions.remove(user, close);
        }
    }

    private boolean isLimited() {
        return lifetimeMs != Success.UNLIMITED;
    }

    private SaslStep broke(Throwable cause) {
        events.broke(address, cause);
        return new SaslStep.Unavailable("an unexpected error");
    }

    private SaslStep conclude(SaslStep step, ScramUsers before) {
        if (step instanceof SaslStep.Challenge) {
            return step;
        }
        boolean stored = exchange != null && exchange.provesStoredUser();
        exchange = null;
        if (step instanceof Success success) {
            return user == null || user.equals(success.user())
                    ? startSession(success, stored, before.loginEpoch(success.user()))
                    : conclude(Failure.of(success.user(), "a re-authentication must keep the user"), before);
        }
        if (step instanceof Failure failure) {
            events.failed(settings.name(), address, mechanism, failure);
        } else if (step instanceof SaslStep.Unavailable unavailable) {
            events.unavailable(address, unavailable.reason());
        }
        return step;
    }

    private Success startSession(Success proof, boolean stored, int epoch) {
        long maxMs = settings.get(mechanism, SaslProperties.MAX_REAUTH_MS);
        user = proof.user();
        loggedInNanos = clock.nanoTime();
        lifetimeMs = maxMs == Success.UNLIMITED || proof.lifetimeMs() == Success.UNLIMITED
                ? Math.max(maxMs, proof.lifetimeMs())
                : Math.min(maxMs, proof.lifetimeMs());
        events.succeeded();
        if (stored && !closed) {
            sessions.add(proof.user(), epoch, close);
        }
        return new Success(proof.user(), proof.token(), lifetimeMs, proof.groups());
    }
}

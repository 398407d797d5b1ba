package io.flotilla.broker.authn;

import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.flotilla.broker.authn.jwt.KeySet;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.wire.text.ControlCharacters;
import io.flotilla.wire.text.UrlSecrets;
import java.io.IOException;
import java.net.URI;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of an OAuth issuer (its JWKS). Fetches run on a blocking thread, one at a time and at most once a second, whatever
 * clients send. While the issuer is unreachable, the last keys stay in use. Thread-safe.
 */
final class IssuerKeys {
    static final long MIN_PAUSE_MS = 1_000;
    static final int MAX_WAITING = 256;

    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    private static final long RETRY_MS = 10_000;
    private static final int TIMEOUT_MS = 5_000;
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_LOGGED_CHARACTERS = 1_000;

    private final URI url;
    private final EventLoop loop;
    private final Executor blocking;
    private final Clock clock;
    private final LogThrottle logThrottle;
    private final PeriodicTask periodic;
    private volatile KeySet keys = KeySet.EMPTY;

    // Only the loop touches these.
    /** The callers that the next fetch answers. A fetch that is under way may have missed the key that they need. */
    private List<CompletableFuture<Boolean>> waiting = new ArrayList<>();

    private boolean fetchPending;
    private long nextFetchNanos;

    IssuerKeys(URI url, long refreshMs, EventLoop loop, Executor blocking, Clock clock) {
        this.url = url;
        this.loop = loop;
        this.blocking = blocking;
        this.clock = clock;
        this.logThrottle = new LogThrottle(clock);
        this.nextFetchNanos = clock.nanoTime();
        this.periodic = PeriodicTask.adaptive(
                loop, RETRY_MS, () -> refresh().thenApply(done -> done ? refreshMs : Math.min(refreshMs, RETRY_MS)));
    }

    void start() {
        periodic.start(0);
    }

    void stop() {
        periodic.stop();
    }

    /** Returns the keys of the last successful fetch; none before the first. */
    KeySet current() {
        return keys;
    }

    /** Fetches the keys again. Completes on the loop, with false if the fetch failed or too many callers wait. */
    CompletableFuture<Boolean> refresh() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        loop.execute(() -> {
            if (waiting.size() >= MAX_WAITING) {
                done.complete(false);
            } else {
                waiting.add(done);
                scheduleFetch();
            }
        });
        return done;
    }

    private void scheduleFetch() {
        if (!fetchPending && !waiting.isEmpty()) {
            fetchPending = true;
            loop.schedule(
                    this::startFetch, Math.max(0, TimeUnit.NANOSECONDS.toMillis(nextFetchNanos - clock.nanoTime())));
        }
    }

    private void startFetch() {
        List<CompletableFuture<Boolean>> callers = waiting;
        waiting = new ArrayList<>();
        blocking.execute(() -> {
            boolean fetched = fetch();
            loop.execute(() -> {
                fetchPending = false;
                nextFetchNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MIN_PAUSE_MS);
                callers.forEach(caller -> caller.complete(fetched));
                scheduleFetch();
            });
        });
    }

    private boolean fetch() {
        try {
            String json = new DefaultResourceRetriever(TIMEOUT_MS, TIMEOUT_MS, MAX_BYTES)
                    .retrieveResource(url.toURL())
                    .getContent();
            KeySet fetched = KeySet.parse(JSONObjectUtils.parse(json));
            warnOnce(fetched.skipped());
            keys = fetched;
            return true;
        } catch (IOException | ParseException | RuntimeException e) {
            logThrottle.log(
                    LOG.atWarn(),
                    "Failed to fetch the OAuth issuer's keys from {}: {}",
                    UrlSecrets.hide(url.toString()),
                    UrlSecrets.hide(e.toString()));
            return false;
        }
    }

    private void warnOnce(List<String> problems) {
        if (!problems.isEmpty() && !problems.equals(keys.skipped())) {
            String text = ControlCharacters.hide(String.join("; ", problems));
            LOG.warn(
                    "Skipping unusable keys of the OAuth issuer: {}",
                    text.substring(0, Math.min(text.length(), MAX_LOGGED_CHARACTERS)));
        }
    }
}

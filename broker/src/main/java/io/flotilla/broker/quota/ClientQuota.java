package io.flotilla.broker.quota;

import io.flotilla.broker.security.Principal;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The quotas of one principal and client id, as of one {@link QuotaTable}. Pauses are in milliseconds. Used by one thread at a time. */
public final class ClientQuota {
    /** Request time includes pauses of the whole process, which must not cost a client more than this many windows. */
    private static final int MAX_REQUEST_DEBT_WINDOWS = 10;

    private final Quotas quotas;
    private final QuotaTable table;
    private final Principal principal;
    private final @Nullable String clientId;
    private final Map<QuotaKey, Optional<Limit>> limits = new EnumMap<>(QuotaKey.class);
    private @Nullable QuotaPause longestPause;

    ClientQuota(Quotas quotas, QuotaTable table, Principal principal, @Nullable String clientId) {
        this.quotas = quotas;
        this.table = table;
        this.principal = principal;
        this.clientId = clientId;
    }

    /** Whether this is what {@link Quotas#of} would return now. */
    public boolean isFor(Principal sender, @Nullable String senderClientId) {
        return quotas.isCurrent(table) && principal.equals(sender) && Objects.equals(clientId, senderClientId);
    }

    /** Records bytes or partitions, and returns how long the client must pause. */
    public long record(QuotaKey key, long amount) {
        Limit limit = limit(key);
        return limit == null ? 0 : reported(limit, quotas.buckets().of(limit).record(amount));
    }

    /** Records time spent on the client's requests, and returns how long it must pause: at most one window, as in Kafka. */
    public long recordRequestTime(long nanos) {
        Limit limit = limit(QuotaKey.REQUEST);
        if (limit == null) {
            return 0;
        }
        var bucket = quotas.buckets().of(limit);
        long windowMs = quotas.windows().clientMs();
        long affordableMs = Math.max(0, MAX_REQUEST_DEBT_WINDOWS * windowMs - bucket.pauseMs());
        long pauseMs = bucket.record(Math.min(nanos, (long) (limit.perSecond() * affordableMs / 1000)));
        return reported(limit, Math.min(pauseMs, windowMs));
    }

    /**
     * Returns how many bytes of records a fetch may return: one window's worth, or during a debt what {@link FetchShares} allows. A fetch pays
     * afterwards, so a batch larger than the window still gets through.
     */
    int fetchBytes(long connectionId) {
        Limit limit = limit(QuotaKey.FETCH);
        if (limit == null) {
            return Integer.MAX_VALUE;
        }
        int windowBytes = (int) (limit.perSecond() * quotas.windows().clientMs() / 1000);
        return quotas.fetchShares().allowedBytes(quotas.buckets().of(limit), connectionId, windowBytes);
    }

    /** Returns the longest pause since the last call, or null if there was none. */
    public @Nullable QuotaPause takePause() {
        QuotaPause pause = longestPause;
        longestPause = null;
        return pause;
    }

    private long reported(Limit limit, long pauseMs) {
        if (pauseMs > 0) {
            quotas.metrics().throttled(limit, pauseMs);
            if (longestPause == null || pauseMs > longestPause.pauseMs()) {
                longestPause = new QuotaPause(quotas.nanoTime(), pauseMs, limit.key(), limit.entity(), limit.value());
            }
        }
        return pauseMs;
    }

    private @Nullable Limit limit(QuotaKey key) {
        Optional<Limit> limit = limits.get(key);
        if (limit == null) {
            limit = principal.equals(Principal.BROKER)
                    ? Optional.empty()
                    : Optional.ofNullable(
                            table.forClient(key, principal.name(), Objects.requireNonNullElse(clientId, "")));
            limits.put(key, limit);
        }
        return limit.orElse(null);
    }
}

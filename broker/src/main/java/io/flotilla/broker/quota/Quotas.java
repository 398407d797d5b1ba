package io.flotilla.broker.quota;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.security.Principal;
import org.jspecify.annotations.Nullable;

/** Enforces the cluster's quotas on one broker. Thread-safe. */
public final class Quotas {
    private final QuotaWindows windows;
    private final Clock clock;
    private final Buckets buckets;
    private final FetchShares fetchShares;
    private final QuotaMetrics metrics;
    private final ConnectionRate connectionRate;
    private volatile QuotaTable table = QuotaTable.EMPTY;

    /** Creates an instance without any quota, and registers its metrics. */
    public Quotas(QuotaWindows windows, Clock clock, Metrics metrics) {
        this.windows = windows;
        this.clock = clock;
        this.buckets = new Buckets(clock, windows);
        this.fetchShares = new FetchShares(clock);
        this.metrics = new QuotaMetrics(metrics, clock);
        this.connectionRate = new ConnectionRate(buckets, this.metrics, windows, clock);
        metrics.gauge("flotilla_quota_buckets", "Token buckets kept for clients that have a quota")
                .follow(buckets::size);
    }

    /** Applies the quotas of a metadata image. One thread at a time. */
    public void update(QuotaTable next) {
        if (!isCurrent(next)) {
            table = next;
            buckets.retain(next);
        }
    }

    /** Sets {@code max.connection.creation.rate}, in connections per second. One thread at a time. */
    public void setMaxConnectionRate(int perSecond) {
        connectionRate.setBrokerRate(perSecond);
    }

    /** As {@link #setMaxConnectionRate(int)}, for one listener. */
    public void setMaxConnectionRate(String listener, int perSecond) {
        connectionRate.setListenerRate(listener, perSecond);
    }

    /** Whether no quota is set; callers then skip all accounting. */
    public boolean isEmpty() {
        return table.entities().isEmpty();
    }

    /** Returns the quotas that apply to a client now. Brokers have none. */
    public ClientQuota of(Principal principal, @Nullable String clientId) {
        return new ClientQuota(this, table, principal, clientId);
    }

    /** Returns how many bytes of records a client's fetch may return now; see {@link ClientQuota#fetchBytes}. */
    public int fetchBytes(Principal principal, @Nullable String clientId, long connectionId) {
        return isEmpty() ? Integer.MAX_VALUE : of(principal, clientId).fetchBytes(connectionId);
    }

    /**
     * Returns the mutation quota for one request.
     *
     * @param strict whether the request's version knows THROTTLING_QUOTA_EXCEEDED
     */
    public MutationQuota mutations(Principal principal, @Nullable String clientId, boolean strict) {
        return new MutationQuota(of(principal, clientId), strict);
    }

    /** Returns a handler that holds a client's new connection to the connection rates before the given one serves it. */
    public ConnectionHandler admitting(String listener, ConnectionHandler client) {
        return isEmpty() && !connectionRate.limits(listener)
                ? client
                : new AdmittedConnection(client, ip -> connectionRate.admit(listener, table.forIp(ip)));
    }

    /** Compares by identity: images share the table until a quota changes, and this runs for every request. */
    @SuppressWarnings("ReferenceEquality")
    boolean isCurrent(QuotaTable known) {
        return table == known;
    }

    QuotaWindows windows() {
        return windows;
    }

    Buckets buckets() {
        return buckets;
    }

    FetchShares fetchShares() {
        return fetchShares;
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    QuotaMetrics metrics() {
        return metrics;
    }
}

package io.flotilla.broker.clients;

import io.flotilla.broker.metrics.Family;
import io.flotilla.broker.metrics.Samples;
import io.flotilla.broker.metrics.SeriesSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The metrics of bytes in and out by user. The first users get series of their own, and later ones share the empty name. Thread-safe. */
public final class UserTraffic implements SeriesSource {
    private static final Family PRODUCED = Family.counter(
            "flotilla_user_produced_bytes", "Bytes of records that the user wrote through this broker", "user");
    private static final Family FETCHED = Family.counter(
            "flotilla_user_fetched_bytes", "Bytes of records that the user read from this broker", "user");

    private final int maxUsers;
    private final Map<String, Totals> users = new ConcurrentHashMap<>();
    private final AtomicLong admitted = new AtomicLong();

    record Totals(LongAdder produced, LongAdder fetched) {
        Totals() {
            this(new LongAdder(), new LongAdder());
        }
    }

    /** @param maxUsers 0 turns the metrics off */
    public UserTraffic(int maxUsers) {
        this.maxUsers = maxUsers;
    }

    /** Returns null while the metrics are off. */
    @Nullable
    Totals of(String user) {
        if (maxUsers == 0) {
            return null;
        }
        Totals own = users.computeIfAbsent(
                ClientNames.clip(user), first -> admitted.getAndIncrement() < maxUsers ? new Totals() : null);
        return own != null ? own : users.computeIfAbsent("", first -> new Totals());
    }

    @Override
    public List<Family> families() {
        return List.of(PRODUCED, FETCHED);
    }

    @Override
    public void collect(Samples samples) {
        new TreeMap<>(users).forEach((user, totals) -> {
            samples.add(PRODUCED, totals.produced().sum(), user);
            samples.add(FETCHED, totals.fetched().sum(), user);
        });
    }
}

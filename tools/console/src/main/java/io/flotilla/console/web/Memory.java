package io.flotilla.console.web;

import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a session remembers between requests. It is never shared between users or addresses, whose rights differ. Thread-safe. */
public final class Memory {
    private static final int MAX_ENTRIES = 32;
    private static final float LOAD_FACTOR = 0.75f;

    /** The least recently used comes first, and goes first. */
    private final Map<String, Object> entries = new LinkedHashMap<>(MAX_ENTRIES, LOAD_FACTOR, true);

    /** The reference is soft, so that sessions cannot fill the broker's heap. */
    private record Cached(SoftReference<Object> value, long loadedNanos) {}

    /** Returns the object under this key, which is created on first use. It must be small and thread-safe. */
    public synchronized <T> T keep(String key, Class<T> type, Supplier<T> initial) {
        if (!entries.containsKey(key)) {
            put(key, initial.get());
        }
        return type.cast(Objects.requireNonNull(entries.get(key)));
    }

    /** Returns an immutable value that is costly to load. Loads it again when it is older than {@code maxAge}, and after any action. */
    public <T> T cached(String key, Class<T> type, Duration maxAge, Supplier<T> loader) {
        Object fresh = fresh(key, maxAge);
        if (fresh != null) {
            return type.cast(fresh);
        }
        T loaded = loader.get();
        put(key, new Cached(new SoftReference<>(loaded), System.nanoTime()));
        return loaded;
    }

    synchronized <T> Optional<T> take(String key, Class<T> type) {
        return Optional.ofNullable(entries.remove(key)).map(type::cast);
    }

    synchronized void forgetCached() {
        entries.values().removeIf(Cached.class::isInstance);
    }

    private synchronized @Nullable Object fresh(String key, Duration maxAge) {
        return entries.get(key) instanceof Cached cached && System.nanoTime() - cached.loadedNanos() < maxAge.toNanos()
                ? cached.value().get()
                : null;
    }

    private synchronized void put(String key, Object value) {
        entries.put(key, value);
        if (entries.size() > MAX_ENTRIES) {
            entries.remove(entries.keySet().iterator().next());
        }
    }
}

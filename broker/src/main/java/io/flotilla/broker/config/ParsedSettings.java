package io.flotilla.broker.config;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.memory.HeapSize;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Parses each distinct set of settings once while the layers stay the same. It keeps settings alive that the metadata no longer has, and
 * no pool counts them, so it starts over when it is full. Thread-safe.
 */
@NullMarked
public final class ParsedSettings<V> {
    /** About 10,000 ordinary sets. */
    private static final long MAX_BYTES = 8 << 20;

    private static final int PARSED_BYTES = 400;

    private record Cache<V>(ConfigLayers layers, Map<Map<String, String>, V> parsed, AtomicLong bytes) {}

    private final BiFunction<Map<String, String>, ConfigLayers, V> parser;
    private volatile @Nullable Cache<V> cache;

    public ParsedSettings(BiFunction<Map<String, String>, ConfigLayers, V> parser) {
        this.parser = parser;
    }

    /** Returns the parsed form of settings, which must not change afterwards. */
    public V of(Map<String, String> settings, ConfigLayers layers) {
        Cache<V> current = cacheFor(layers);
        return current.parsed.computeIfAbsent(settings, first -> {
            current.bytes.addAndGet(PARSED_BYTES + HeapSize.of(first.keySet()) + HeapSize.of(first.values()));
            return parser.apply(first, layers);
        });
    }

    private Cache<V> cacheFor(ConfigLayers layers) {
        Cache<V> current = cache;
        if (current == null || current.bytes.get() >= MAX_BYTES || !current.layers.equals(layers)) {
            current = new Cache<>(layers, new ConcurrentHashMap<>(), new AtomicLong());
            cache = current;
        }
        return current;
    }
}

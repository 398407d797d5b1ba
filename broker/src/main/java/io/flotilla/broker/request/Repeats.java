package io.flotilla.broker.request;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Drops the mentions of one thing in a request after the tenth. As in Kafka, each mention gets its own answer, so a few bytes repeated
 * could otherwise ask for more copies of a large description than the heap holds. Not thread-safe.
 */
@NullMarked
public final class Repeats {
    private static final int MAX_MENTIONS = 10;

    private final Map<Object, Integer> mentions = new HashMap<>();
    private final Map<String, Repeats> nested = new HashMap<>();

    public static List<String> limit(List<String> ids) {
        return new Repeats().limit(ids, id -> id);
    }

    /** Returns the counts within one group or topic. */
    public Repeats within(String name) {
        return nested.computeIfAbsent(name, absent -> new Repeats());
    }

    /** Returns the elements to answer. It counts their keys together with those of earlier calls. */
    public <T> List<T> limit(List<T> elements, Function<T, ? extends Comparable<?>> key) {
        return elements.stream()
                .filter(element -> mentions.merge(key.apply(element), 1, Integer::sum) <= MAX_MENTIONS)
                .toList();
    }
}

package io.flotilla.broker.request;

import io.flotilla.wire.frame.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Limits how often a request names the same thing. As in Kafka, each mention gets its own answer, so a few bytes repeated could
 * otherwise ask for more copies of a large description than the heap holds. Stateless.
 */
@NullMarked
public final class Repeats {
    private static final int MAX_MENTIONS = 10;

    private Repeats() {}

    /** Throws {@link ApiException} with INVALID_REQUEST if an id occurs too often. */
    public static void check(List<String> ids) {
        count(ids, new HashMap<>(), "id");
    }

    /** Throws {@link ApiException} with INVALID_REQUEST if a partition occurs too often, in all entries of its topic together. */
    public static <T> void checkPartitions(
            List<T> topics, Function<T, String> name, Function<T, List<Integer>> partitions) {
        Map<String, Map<Integer, Integer>> mentions = new HashMap<>();
        for (T topic : topics) {
            count(
                    partitions.apply(topic),
                    mentions.computeIfAbsent(name.apply(topic), key -> new HashMap<>()),
                    "partition");
        }
    }

    private static <K> void count(List<K> keys, Map<K, Integer> mentions, String what) {
        for (K key : keys) {
            if (mentions.merge(key, 1, Integer::sum) > MAX_MENTIONS) {
                // Without the key: the response repeats this message for every element.
                throw new ApiException(
                        ErrorCode.INVALID_REQUEST, "Name each " + what + " at most " + MAX_MENTIONS + " times");
            }
        }
    }
}

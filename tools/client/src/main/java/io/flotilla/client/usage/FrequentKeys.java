package io.flotilla.client.usage;

import java.util.List;
import java.util.SortedSet;

/**
 * The most frequent keys among a topic's newest committed records.
 *
 * @param records how many records the sample has
 * @param withoutKey how many of them have no key
 * @param keys the most frequent first
 */
public record FrequentKeys(long records, long withoutKey, List<Key> keys) {
    /** How a key is written. */
    public enum Encoding {
        TEXT,
        /** Decoded with the schema that the key names. */
        JSON,
        HEX
    }

    /**
     * One key.
     *
     * @param text users' text, cut off with an ellipsis if the key is long
     * @param hint what a binary key may be, such as {@code 42 as int64}; often empty
     * @param records in the sample
     * @param share its estimated part of the topic's records, from 0 to 1
     */
    public record Key(
            String text, Encoding encoding, String hint, long records, double share, SortedSet<Integer> partitions) {
        public String label() {
            return (text.isEmpty() ? "\"\"" : text) + (hint.isEmpty() ? "" : " (" + hint + ")");
        }
    }
}

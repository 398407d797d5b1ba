package io.flotilla.registry.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.List;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The bytes of the keys in the log. Compaction matches bytes, so a value returns unless each spelling of its key gets a tombstone.
 * Immutable. Bytes are held as ISO 8859-1 text.
 *
 * @param unusual all spellings that have a value in the log, for keys that have more than the usual one
 * @param leftovers the keys among those whose last record is a tombstone
 */
record Spellings(TreePMap<Key, TreePSet<String>> unusual, TreePSet<Key> leftovers) {
    static final Spellings NONE = new Spellings(TreePMap.empty(), TreePSet.empty());

    /** Returns the spellings after a record; {@code existed} tells whether the key had a value before it. */
    Spellings after(Key key, byte[] spelled, boolean tombstone, boolean existed) {
        byte[] usual = key.bytes();
        TreePSet<String> known = unusual.get(key);
        if (known == null) {
            if (Arrays.equals(spelled, usual)) {
                return this;
            }
            known = existed ? TreePSet.singleton(new String(usual, ISO_8859_1)) : TreePSet.empty();
        }
        String spelling = new String(spelled, ISO_8859_1);
        known = tombstone ? known.minus(spelling) : known.plus(spelling);
        return new Spellings(
                known.isEmpty() ? unusual.minus(key) : unusual.plus(key, known),
                tombstone && !known.isEmpty() ? leftovers.plus(key) : leftovers.minus(key));
    }

    List<byte[]> of(Key key) {
        TreePSet<String> known = unusual.get(key);
        return known == null
                ? List.of(key.bytes())
                : known.stream().map(spelling -> spelling.getBytes(ISO_8859_1)).toList();
    }
}

package io.flotilla.client.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.wire.text.Amounts;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * What nine in ten of a topic's keys have in common, which suggests their serializer.
 *
 * @param description completes "the keys are"
 * @param types what may have written such keys; empty if no {@link RecordType} but hex has
 * @param fits whether a key that was given as a type could be one of them
 */
@NullMarked
record KeyShape(String description, String types, BiPredicate<byte[], RecordType> fits) {
    /** A zero and a schema's id. */
    static final int SCHEMA_PREFIX_BYTES = 5;

    private static final int SHOWN_BYTES = 40;

    /** Returns nothing if there are no keys, or if they are mixed. */
    static Optional<KeyShape> of(List<byte[]> keys) {
        if (most(keys, KeyShape::isUuid)) {
            return Optional.of(new KeyShape("UUIDs in lower case", "uuid", (key, type) -> isUuid(key)));
        }
        if (most(keys, KeyShape::isText)) {
            return Optional.of(new KeyShape("text", "string", (key, type) -> isText(key)));
        }
        return fixedSize(keys, RecordType.INT64, "int64 or double")
                .or(() -> fixedSize(keys, RecordType.INT32, "int32 or float"))
                .or(() -> fixedSize(keys, RecordType.INT16, "int16"))
                .or(() -> fixedSize(keys, RecordType.BOOLEAN, "boolean"))
                .or(() -> most(keys, key -> !isText(key))
                        ? Optional.of(new KeyShape("binary", "", (key, type) -> !isText(key, type)))
                        : Optional.empty());
    }

    private static Optional<KeyShape> fixedSize(List<byte[]> keys, RecordType sized, String types) {
        int size = sized.size();
        if (!most(keys, key -> key.length == size)) {
            return Optional.empty();
        }
        // The bytes of a large number may happen to be text.
        boolean someAreText = keys.stream().anyMatch(key -> key.length == size && isText(key));
        return Optional.of(new KeyShape(
                Amounts.count(size, "byte") + " of binary",
                types,
                (key, type) -> key.length == size
                        ? someAreText || !isText(key, type)
                        : keys.stream().anyMatch(other -> haveSameSchema(key, other))));
    }

    /** Keys that a schema encodes vary in size, even if the sampled ones do not. */
    private static boolean haveSameSchema(byte[] key, byte[] other) {
        return Math.min(key.length, other.length) > SCHEMA_PREFIX_BYTES
                && key[0] == 0
                && Arrays.equals(key, 0, SCHEMA_PREFIX_BYTES, other, 0, SCHEMA_PREFIX_BYTES);
    }

    /** Names a key and says what it is, as in {@code key '42' is text}. */
    static String describe(byte[] key, RecordType type) {
        int shown = Math.min(key.length, SHOWN_BYTES);
        String more = shown < key.length ? "..." : "";
        if (isText(key, type)) {
            return "key '" + new String(key, 0, shown, UTF_8) + more + "' is text";
        }
        return type.size() < 0
                ? "key 0x" + HexFormat.of().formatHex(key, 0, shown) + more + " is binary"
                : "key " + type.decode(key).orElse("") + " is of type " + type;
    }

    private static boolean most(List<byte[]> keys, Predicate<byte[]> test) {
        return !keys.isEmpty() && keys.stream().filter(test).count() * 10 >= keys.size() * 9L;
    }

    private static boolean isUuid(byte[] key) {
        return RecordType.UUID.decode(key).isPresent();
    }

    private static boolean isText(byte[] key, RecordType type) {
        return (type == RecordType.STRING || type == RecordType.UUID) && isText(key);
    }

    /** Runs for each key that is produced, so it decodes only what is not ASCII. */
    private static boolean isText(byte[] key) {
        boolean ascii = true;
        for (byte b : key) {
            if (b >= 0 && b < ' ' && b != '\t' && b != '\r' && b != '\n') {
                return false;
            }
            ascii &= b >= 0;
        }
        return ascii || RecordType.STRING.decode(key).isPresent();
    }
}

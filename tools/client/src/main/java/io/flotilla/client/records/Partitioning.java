package io.flotilla.client.records;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** How a family of clients maps keys to partitions by default. */
@NullMarked
public enum Partitioning {
    /** By murmur2. librdkafka calls it {@code murmur2_random}. */
    JAVA("murmur2", "murmur2_random"),
    /** By CRC-32, as kcat and Confluent's clients for Python, Go and .NET do. An empty key counts as none. */
    LIBRDKAFKA("crc32", "consistent_random");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> aliases;

    Partitioning(String... aliases) {
        this.aliases = List.of(aliases);
    }

    /** Finds one by its own name, by that of its hash, or by librdkafka's name for it. */
    public static Optional<Partitioning> named(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return Arrays.stream(values())
                .filter(one -> one.toString().equals(lower) || one.aliases.contains(lower))
                .findFirst();
    }

    /** Returns the number whose remainder is the key's partition; -1 if the key chooses none. */
    long hash(byte @Nullable [] key) {
        if (key == null || (this == LIBRDKAFKA && key.length == 0)) {
            return -1;
        }
        if (this == JAVA) {
            return Partitioner.murmur2(key) & 0x7fffffff;
        }
        CRC32 crc = new CRC32();
        crc.update(key);
        return crc.getValue();
    }

    Partitioning other() {
        return this == JAVA ? LIBRDKAFKA : JAVA;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

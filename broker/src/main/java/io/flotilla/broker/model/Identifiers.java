package io.flotilla.broker.model;

import io.flotilla.wire.text.Uuids;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** Identifiers as Kafka makes them. */
public final class Identifiers {
    private static final long VERSION_4 = 0x4000L;
    private static final long VARIANT_2 = 0x8000_0000_0000_0000L;

    private Identifiers() {}

    /** A random (type 4) identifier whose {@linkplain Uuids#text text} does not begin with a dash, which tools would take for an option. */
    public static UUID random(RandomGenerator random) {
        UUID id;
        do {
            long high = random.nextLong() & ~0xF000L | VERSION_4;
            long low = random.nextLong() >>> 2 | VARIANT_2;
            id = new UUID(high, low);
        } while (Uuids.text(id).startsWith("-"));
        return id;
    }
}

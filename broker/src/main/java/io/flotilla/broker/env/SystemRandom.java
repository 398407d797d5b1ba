package io.flotilla.broker.env;

import java.security.SecureRandom;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** Randomness from the operating system: no two processes get the same numbers. */
public final class SystemRandom implements RandomSource {
    private final SecureRandom seeds = new SecureRandom();

    @Override
    public RandomGenerator newGenerator() {
        return new SplittableRandom(seeds.nextLong());
    }

    @Override
    public byte[] secretBytes(int count) {
        byte[] bytes = new byte[count];
        seeds.nextBytes(bytes);
        return bytes;
    }

    @Override
    public UUID newUuid() {
        return UUID.randomUUID();
    }
}

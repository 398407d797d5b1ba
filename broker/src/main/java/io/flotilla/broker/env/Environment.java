package io.flotilla.broker.env;

import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.remote.ObjectStore;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * The ports one broker runs on: real ones in a process, simulated ones in a simulation.
 *
 * @param allocator where the broker's buffers come from: a simulation kills brokers without a word, and what they held
 *     must not be lost to the process they ran in
 * @param objectStore null unless tiered storage is on
 */
public record Environment(
        Clock clock,
        Scheduler scheduler,
        Network network,
        FileSystem files,
        RandomSource random,
        ByteBufAllocator allocator,
        @Nullable ObjectStore objectStore,
        MemoryPlan memory) {
    /** With a memory plan that does not depend on the JVM. */
    public Environment(
            Clock clock,
            Scheduler scheduler,
            Network network,
            FileSystem files,
            RandomSource random,
            ByteBufAllocator allocator,
            @Nullable ObjectStore objectStore) {
        this(clock, scheduler, network, files, random, allocator, objectStore, MemoryPlan.fixed(clock::nanoTime));
    }

    /** Without an object store. */
    public Environment(
            Clock clock,
            Scheduler scheduler,
            Network network,
            FileSystem files,
            RandomSource random,
            ByteBufAllocator allocator) {
        this(clock, scheduler, network, files, random, allocator, null);
    }

    /** With pooled buffers, as a process of its own has them. */
    public Environment(Clock clock, Scheduler scheduler, Network network, FileSystem files, RandomSource random) {
        this(clock, scheduler, network, files, random, PooledByteBufAllocator.DEFAULT);
    }

    public Environment withClock(Clock other) {
        return new Environment(other, scheduler, network, files, random, allocator, objectStore, memory);
    }
}

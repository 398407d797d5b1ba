package io.flotilla.bench.load.clients;

import io.flotilla.bench.load.clients.PacedProducer.Burst;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Several {@link PacedProducer}s that share a load, each on a thread of its own. Not thread-safe. */
@NullMarked
final class PacedProducers implements AutoCloseable {
    private final List<PacedProducer> producers;
    private final ExecutorService threads;

    PacedProducers(int count, Supplier<PacedProducer> newProducer) {
        this.producers = Stream.generate(newProducer).limit(count).toList();
        this.threads = Executors.newFixedThreadPool(count);
    }

    /** See {@link PacedProducer#sendAsFastAsItGoes}. */
    Burst sendAsFastAsItGoes(int seconds) throws ExecutionException, InterruptedException {
        List<Burst> bursts = runAll((producer, number) -> producer.sendAsFastAsItGoes(seconds));
        return new Burst(
                bursts.stream().mapToLong(Burst::records).sum(),
                bursts.stream().mapToDouble(Burst::seconds).max().orElseThrow());
    }

    /** See {@link PacedProducer#send}. The producers take turns, so that their records arrive evenly. */
    long[] send(int recordsPerSecond, int seconds) throws ExecutionException, InterruptedException {
        List<long[]> latencies = runAll((producer, number) -> {
            LockSupport.parkNanos(number * TimeUnit.SECONDS.toNanos(1) / recordsPerSecond);
            return producer.send(recordsPerSecond / producers.size(), seconds);
        });
        return latencies.stream().flatMapToLong(Arrays::stream).sorted().toArray();
    }

    private interface Part<T> {
        T run(PacedProducer producer, int number) throws ExecutionException;
    }

    private <T> List<T> runAll(Part<T> part) throws ExecutionException, InterruptedException {
        List<Callable<T>> parts = new ArrayList<>();
        for (PacedProducer producer : producers) {
            int number = parts.size();
            parts.add(() -> part.run(producer, number));
        }
        List<T> results = new ArrayList<>();
        for (Future<T> result : threads.invokeAll(parts)) {
            results.add(result.get());
        }
        return results;
    }

    @Override
    public void close() {
        threads.shutdown();
        producers.forEach(PacedProducer::close);
    }
}

package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.objectstore.write.StoreCalls;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The calls to the object store of one of the {@link StoreJobs}, and how far they have come. Thread-safe. */
public final class StoreJob {
    private final RemoteCalls store;
    private final AtomicInteger partitions = new AtomicInteger();
    private final AtomicInteger finishedPartitions = new AtomicInteger();
    private final AtomicLong listedObjects = new AtomicLong();

    StoreJob(RemoteCalls store) {
        this.store = store;
    }

    /** See {@link RemoteCalls#run}. */
    public <T> CompletableFuture<T> run(StoreCalls.Call<T> call) {
        return store.run(objects -> call.run(new Counting(objects, listedObjects)));
    }

    /** Runs a call for each partition of a topic. All results stay in memory until the last is there, so keep them small. */
    <T> CompletableFuture<List<T>> forEachPartition(int count, IntFunction<StoreCalls.Call<T>> call) {
        partitions.addAndGet(count);
        return Futures.gather(
                IntStream.range(0, count).boxed().toList(),
                partition -> run(call.apply(partition))
                        .whenComplete((result, failure) -> finishedPartitions.incrementAndGet()));
    }

    /** In words for the operator. */
    String progress() {
        String objects = String.format(Locale.ROOT, "%,d objects listed", listedObjects.get());
        return partitions.get() == 0
                ? objects
                : finishedPartitions.get() + " of " + partitions.get() + " partitions done, " + objects;
    }

    private record Counting(ObjectStore store, AtomicLong listed) implements ObjectStore {
        @Override
        public Page list(String prefix, String after) throws ObjectStoreException {
            Page page = store.list(prefix, after);
            listed.addAndGet(page.objects().size());
            return page;
        }

        @Override
        public void put(String key, Content content) throws ObjectStoreException {
            store.put(key, content);
        }

        @Override
        public ByteBuffer get(String key, long position, int length) throws ObjectStoreException {
            return store.get(key, position, length);
        }

        @Override
        public void delete(List<String> keys) throws ObjectStoreException {
            store.delete(keys);
        }
    }
}

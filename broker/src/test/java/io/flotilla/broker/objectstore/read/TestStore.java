package io.flotilla.broker.objectstore.read;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.store.FileObjectStore;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;

/** An object store in memory whose reads can fail, hang or return a flipped bit. */
public final class TestStore implements ObjectStore {
    private static final Path ROOT = Path.of("/store");

    /** Reads fail while this is set. */
    public boolean away;

    /** Calls of {@link #get} so far. */
    public int gets;

    private final MemoryFileSystem files = new MemoryFileSystem();
    private final ObjectStore objects;
    private final TestLoop loop;
    private final List<Runnable> hanging = new ArrayList<>();
    private boolean hangs;
    private int poolSize;

    public TestStore(TestLoop loop) {
        this.loop = loop;
        try {
            files.createDirectories(ROOT);
            objects = FileObjectStore.open(files, ROOT, () -> new UUID(0, 0), loop::millis);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What a broker reads this store with. */
    public RemoteReads reads(long bufferBytes, Metrics metrics) {
        BrokerConfig config = BrokerConfig.of(
                Map.of("node.id", "1", "remote.storage.read.buffer.bytes", String.valueOf(bufferBytes)));
        Scheduler threads = new Scheduler() {
            @Override
            public int loops() {
                return 1;
            }

            @Override
            public EventLoop loop(int number) {
                return loop;
            }

            @Override
            public Executor blocking() {
                return task -> {
                    if (hangs) {
                        hanging.add(task);
                    } else {
                        loop.execute(task);
                    }
                };
            }

            @Override
            public Executor pool(String name, int size) {
                poolSize = size;
                return blocking();
            }
        };
        return RemoteReads.of(
                config,
                new Environment(loop, threads, null, null, null, PooledByteBufAllocator.DEFAULT, this),
                metrics);
    }

    /** Makes new downloads hang, or lets all go on. */
    public void hang(boolean now) {
        hangs = now;
        if (!now) {
            hanging.forEach(loop::execute);
            hanging.clear();
        }
    }

    /** The number of calls that hang. */
    int hanging() {
        return hanging.size();
    }

    /** The reader threads that no hanging call holds. */
    int freeThreads() {
        return poolSize - hanging.size();
    }

    /** Lets one of the calls that hang end; 0 is the oldest. */
    void finish(int call) {
        loop.execute(hanging.remove(call));
        loop.run();
    }

    /** Flips a bit of an object; a second call restores it. */
    public void flip(RemoteObject object, long position) throws IOException {
        files.flip(ROOT.resolve(object.key()), position, 1);
    }

    @Override
    public ByteBuffer get(String key, long position, int length) throws ObjectStoreException {
        gets++;
        if (away) {
            throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, "The store is away");
        }
        return objects.get(key, position, length);
    }

    @Override
    public void put(String key, Content content) throws ObjectStoreException {
        objects.put(key, content);
    }

    @Override
    public Page list(String prefix, String after) throws ObjectStoreException {
        return objects.list(prefix, after);
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        objects.delete(keys);
    }
}

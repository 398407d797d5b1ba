package io.flotilla.sim.world;

import io.flotilla.broker.objectstore.write.StoreCalls;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * The object store that all brokers of a simulation share. It can be slow, and a change that fails may have no effect, have taken effect,
 * or take effect seconds later. Its {@link #bucket} has the settings that an owner may choose.
 */
@NullMarked
public final class SimObjectStore implements ObjectStore {
    /** Few, so that listings have several pages. */
    private static final int PAGE_KEYS = 7;

    private static final long USUAL_DELAY = 4 * SimWorld.MILLIS;
    private static final long MAX_LATE = 3 * SimWorld.SECOND;

    private final SimWorld world;
    private final RandomGenerator random;
    private final NavigableMap<String, byte[]> objects = new TreeMap<>();
    private final SimBucket bucket = new SimBucket();
    private final Map<String, Integer> everWritten = new HashMap<>();
    private final Set<String> expired = new HashSet<>();
    private Consumer<String> beforeDelete = key -> {};
    private Consumer<String> afterPut = key -> {};
    private Consumer<String> beforeGet = key -> {};
    private long delayNanos = USUAL_DELAY;
    private double failureRate;
    private boolean inspecting;
    private boolean refusesDeletes;
    private Predicate<String> refusedPuts = key -> false;
    private int lateChanges;

    public SimObjectStore(SimWorld world) {
        this.world = world;
        this.random = world.newRandom();
    }

    /** The objects by key. */
    public NavigableMap<String, byte[]> objects() {
        return objects;
    }

    /** The owner's settings, which {@link #heal} leaves alone. */
    public SimBucket bucket() {
        return bucket;
    }

    /** Removes objects behind the brokers' backs, as a lifecycle rule does. Brokers may then write them again. */
    public void expire(Predicate<String> keys) {
        objects.keySet().stream().filter(keys).forEach(expired::add);
        objects.keySet().removeIf(keys);
        everWritten.keySet().removeIf(keys);
    }

    public boolean hasExpired(String key) {
        return expired.contains(key);
    }

    /** As if the bucket were full. */
    public void refusePuts() {
        refusePuts(key -> true);
    }

    /** As if the brokers lacked the permission for some keys. */
    public void refusePuts(Predicate<String> keys) {
        refusedPuts = keys;
    }

    /** Whether a change that timed out has yet to take effect. */
    public boolean hasLateChanges() {
        return lateChanges > 0;
    }

    public void beforeDelete(Consumer<String> check) {
        beforeDelete = beforeDelete.andThen(check);
    }

    public void beforeGet(Consumer<String> check) {
        beforeGet = check;
    }

    public void afterPut(Consumer<String> check) {
        afterPut = afterPut.andThen(check);
    }

    /** Runs a check whose calls do not fail, and that can read archived objects. */
    public <T> T inspect(StoreCalls.Call<T> check) {
        double rate = failureRate;
        boolean credentialsExpired = bucket.hasExpiredCredentials();
        boolean wasInspecting = inspecting;
        failureRate = 0;
        bucket.expireCredentials(false);
        inspecting = true;
        try {
            return check.run(this);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            failureRate = rate;
            bucket.expireCredentials(credentialsExpired);
            inspecting = wasInspecting;
        }
    }

    /** Makes this share of all calls fail, from 0 to 1. */
    public void fail(double rate) {
        failureRate = rate;
    }

    /** As if the brokers lacked the permission. */
    public void refuseDeletes() {
        refusesDeletes = true;
    }

    public void slowDown(long nanos) {
        delayNanos = nanos;
    }

    public void heal() {
        delayNanos = USUAL_DELAY;
        failureRate = 0;
        refusesDeletes = false;
        refusedPuts = key -> false;
    }

    /** How long the next call takes, in nanoseconds. */
    long nextDelay() {
        return delayNanos / 2 + random.nextLong(delayNanos);
    }

    @Override
    public void put(String key, Content content) throws ObjectStoreException {
        bucket.checkCredentials();
        if (refusedPuts.test(key)) {
            throw new ObjectStoreException(Kind.REFUSED, "quota exceeded");
        } else if (objects.containsKey(key)) {
            bucket.checkOverwrite(key);
        }
        byte[] bytes;
        try (InputStream in = content.open()) {
            bytes = in.readAllBytes();
        } catch (IOException e) {
            throw new ObjectStoreException(Kind.UNAVAILABLE, "cannot read the content of " + key, e);
        }
        change(() -> {
            int hash = Arrays.hashCode(bytes);
            Integer earlier = everWritten.put(key, hash);
            if (earlier != null
                    && key.endsWith(".records")
                    && !world.excuse(
                            Excuse.REBUILT_OBJECT,
                            world.hasRestoredVolume() && earlier == hash && !objects.containsKey(key))) {
                world.fail("object " + key + " is written twice", null);
            }
            bucket.onPut(key, objects.put(key, bytes) != null);
            afterPut.accept(key);
        });
    }

    @Override
    public ByteBuffer get(String key, long position, int length) throws ObjectStoreException {
        bucket.checkCredentials();
        mayFail();
        beforeGet.accept(key);
        byte[] bytes = objects.get(key);
        if (bytes == null) {
            throw new ObjectStoreException(Kind.NOT_FOUND, key + " does not exist");
        }
        if (!inspecting) {
            bucket.onRead(key);
        }
        int from = (int) Math.min(position, bytes.length);
        return ByteBuffer.wrap(bytes.clone(), from, Math.min(length, bytes.length - from))
                .slice();
    }

    @Override
    public Page list(String prefix, String after) throws ObjectStoreException {
        bucket.checkCredentials();
        mayFail();
        boolean fromStart = after.compareTo(prefix) < 0;
        String start = fromStart ? prefix : after;
        List<Listed> found = objects.tailMap(start, fromStart).entrySet().stream()
                .takeWhile(object -> object.getKey().startsWith(prefix))
                .limit(PAGE_KEYS + 1)
                .map(object -> new Listed(object.getKey(), object.getValue().length, bucket.classOf(object.getKey())))
                .toList();
        return bucket.scan(
                prefix, start, new Page(found.subList(0, Math.min(found.size(), PAGE_KEYS)), found.size() > PAGE_KEYS));
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        bucket.checkCredentials();
        if (refusesDeletes) {
            throw new ObjectStoreException(Kind.REFUSED, "access denied");
        }
        List<String> allowed = bucket.deletable(keys);
        change(() -> allowed.forEach(key -> {
            beforeDelete.accept(key);
            if (objects.remove(key) != null) {
                bucket.onDelete(key);
            }
        }));
        if (allowed.size() < keys.size()) {
            throw new ObjectStoreException(Kind.REFUSED, "an immutability policy protects the object");
        }
    }

    private void change(Runnable effect) throws ObjectStoreException {
        try {
            mayFail();
        } catch (ObjectStoreException e) {
            int fate = random.nextInt(3);
            if (fate == 0) {
                effect.run();
            } else if (fate == 1) {
                lateChanges++;
                world.after(random.nextLong(MAX_LATE), () -> {
                    lateChanges--;
                    effect.run();
                });
            }
            throw e;
        }
        effect.run();
    }

    private void mayFail() throws ObjectStoreException {
        if (failureRate > 0 && random.nextDouble() < failureRate) {
            throw new ObjectStoreException(Kind.UNAVAILABLE, "the simulated store timed out");
        }
    }
}

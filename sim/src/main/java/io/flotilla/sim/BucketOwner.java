package io.flotilla.sim;

import io.flotilla.log.remote.ObjectStore.StorageClass;
import io.flotilla.sim.world.SimBucket;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Configures a simulation's bucket as a company might. The seed decides the details of each setting. */
@NullMarked
public final class BucketOwner {
    /** What an owner may do. */
    public enum Setting {
        /** Soft delete or versioning, with short and empty pages. */
        HIDDEN_VERSIONS,
        /** Some objects or all can be neither deleted nor overwritten. */
        REFUSED_DELETIONS,
        /** A lifecycle rule moves records to colder classes. */
        ARCHIVED_OBJECTS,
        /** The brokers' credentials expire, and are renewed. */
        EXPIRED_CREDENTIALS;

        /** Each with a chance of one in three. */
        static Set<Setting> draw(RandomGenerator random) {
            Set<Setting> drawn = EnumSet.noneOf(Setting.class);
            for (Setting setting : values()) {
                if (random.nextInt(3) == 0) {
                    drawn.add(setting);
                }
            }
            return drawn;
        }
    }

    private final SimWorld world;
    private final RandomGenerator random;
    private final SimObjectStore store;
    private final SimBucket bucket;
    private final Set<Setting> settings;

    BucketOwner(SimWorld world, RandomGenerator random, SimObjectStore store, Set<Setting> settings) {
        this.world = world;
        this.random = random;
        this.store = store;
        this.bucket = store.bucket();
        this.settings = settings;
    }

    /** Applies the settings that last for the whole run. */
    void configure() {
        if (settings.contains(Setting.HIDDEN_VERSIONS)) {
            bucket.keepVersions(1 << random.nextInt(5));
        }
        if (settings.contains(Setting.REFUSED_DELETIONS)) {
            int oneIn = random.nextBoolean() ? 1 : 5;
            world.note("the bucket locks one in " + oneIn + " objects");
            bucket.lock(key -> key.hashCode() % oneIn == 0);
            bucket.refuseOverwrites();
        }
    }

    /** The lifecycle rule acts within a second. */
    void archiveSoon() {
        if (settings.contains(Setting.ARCHIVED_OBJECTS)) {
            world.after(random.nextLong(SimWorld.SECOND), this::applyLifecycleRule);
        }
    }

    /** The credentials expire within two seconds, for up to four. */
    void expireCredentialsSoon() {
        if (settings.contains(Setting.EXPIRED_CREDENTIALS)) {
            long from = random.nextLong(2 * SimWorld.SECOND);
            world.after(from, () -> expireCredentials(true));
            world.after(from + random.nextLong(1, 4 * SimWorld.SECOND), () -> expireCredentials(false));
        }
    }

    private void applyLifecycleRule() {
        world.note("a lifecycle rule moves objects to colder classes");
        for (String key : store.objects().keySet()) {
            if (key.endsWith(".records") && random.nextBoolean()) {
                bucket.transition(List.of(key), random.nextBoolean() ? StorageClass.COLD : StorageClass.ARCHIVED);
            }
        }
    }

    private void expireCredentials(boolean expired) {
        world.note(expired ? "the store's credentials expire" : "the store's credentials are renewed");
        bucket.expireCredentials(expired);
    }

    /** Makes the archived objects readable, which a restore needs. */
    void rehydrate() {
        bucket.transition(
                store.objects().keySet().stream()
                        .filter(key -> bucket.classOf(key) == StorageClass.ARCHIVED)
                        .toList(),
                StorageClass.COLD);
    }
}

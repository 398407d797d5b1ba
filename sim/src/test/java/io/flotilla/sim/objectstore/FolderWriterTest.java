package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Catalog;
import io.flotilla.broker.objectstore.backup.FolderWriter;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.ListWriter;
import io.flotilla.broker.objectstore.backup.Listings;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStore.StorageClass;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.sim.world.SimBucket;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.Trace;
import io.flotilla.wire.message.SavedCluster;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.SavedTopic;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Saves and reads of one folder, in a bucket that keeps versions or refuses deletions. The bounds on requests may only fall. */
class FolderWriterTest {
    private static final Origin ORIGIN = new Origin("cluster", new UUID(1, 1), 0);
    private static final String FOLDER = Backups.manifestFolder(ORIGIN);
    private static final int SAVES_PER_HOUR = 120;
    private static final long HOUR_MS = 3_600_000;
    private static final long STARTED_MS = 1_800_000_000_000L;

    private final SimObjectStore store = new SimObjectStore(new SimWorld(1, new Trace(false)));
    private final SimBucket bucket = store.bucket();
    private FolderWriter writer = new FolderWriter(HOUR_MS);
    private long nowMs;
    private int term = 1;
    private long position;

    private boolean save(long value) throws IOException {
        return writer.save(
                store, FOLDER, new Revision(term, position, STARTED_MS), Folders.encode(out -> out.writeLong(value)));
    }

    private void sweep() throws IOException {
        for (String folder : writer.dueFolders(nowMs)) {
            writer.sweep(store, folder, nowMs);
        }
    }

    private void saveForHours(int hours) throws IOException {
        for (int i = 0; i < hours * SAVES_PER_HOUR; i++) {
            nowMs += HOUR_MS / SAVES_PER_HOUR;
            assertThat(save(++position)).isTrue();
            sweep();
        }
    }

    private long newest() throws IOException {
        return new Folders(store).newest(FOLDER, ByteBuf::readLong).orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30})
    void aSaveTakesOneListingWhateverTheHiddenRevisions(int days) throws IOException {
        bucket.keepVersions(5_000);
        bucket.addHiddenVersions(FOLDER + new Revision(0, 1), days * 24 * SAVES_PER_HOUR);
        for (int saves = 1; saves <= 6_000; saves++) {
            save(++position);
            assertThat(bucket.listRequests()).isEqualTo(saves);
        }
        assertThat(store.objects()).hasSize(1);
    }

    @Test
    void aMonthOfRefusedDeletionsCostsAsMuchEachDay() throws IOException {
        bucket.lock(key -> true);
        bucket.refuseOverwrites();
        saveForHours(29 * 24);
        long lists = bucket.listRequests();
        long deletes = bucket.refusedDeletes();
        saveForHours(24);

        // Each save tries its predecessor, and each sweep one page.
        assertThat(bucket.listRequests() - lists).isLessThanOrEqualTo(24 * (SAVES_PER_HOUR + 2));
        assertThat(bucket.refusedDeletes() - deletes).isLessThanOrEqualTo(24 * (SAVES_PER_HOUR + 7));
        assertThat(writer.leftovers()).get().asString().contains("in 1 folder", "immutability policy");

        lists = bucket.listRequests();
        assertThat(newest()).isEqualTo(position);
        assertThat(bucket.listRequests() - lists).as("of 12,343 pages").isLessThanOrEqualTo(60);

        bucket.unlock();
        saveForHours(1);
        assertThat(store.objects()).hasSize(1);
        assertThat(writer.leftovers()).isEmpty();
    }

    @Test
    void oneLockedRevisionKeepsNoOtherAndNeverStandsInForALostOne() throws IOException {
        saveForHours(1);
        String locked = store.objects().firstKey();
        bucket.lock(locked::equals);
        saveForHours(2);
        assertThat(store.objects()).hasSize(2).containsKey(locked);

        store.objects().pollLastEntry();
        nowMs += HOUR_MS;
        sweep();
        assertThat(new Folders(store).intactRevision(FOLDER, writer.lastSaveStart(FOLDER)))
                .isEmpty();
    }

    @Test
    void anImmutableBucketTakesASecondSaveOfOnePosition() throws IOException {
        bucket.lock(key -> true);
        bucket.refuseOverwrites();
        save(1);
        assertThat(save(2)).isTrue();
        assertThat(newest()).isEqualTo(2);
    }

    @Test
    void aRefusedOverwriteCountsOnlyIfTheObjectHasTheSameBytes() throws IOException {
        bucket.lock(key -> true);
        bucket.refuseOverwrites();
        Folders folders = new Folders(store);
        folders.save(FOLDER, Revision.ONLY, out -> out.writeLong(1));
        folders.save(FOLDER, Revision.ONLY, out -> out.writeLong(1));
        assertThatThrownBy(() -> folders.save(FOLDER, Revision.ONLY, out -> out.writeLong(2)))
                .isInstanceOf(ObjectStoreException.class);
    }

    @Test
    void aDeposedLeaderLeavesTheFolderToItsSuccessor() throws IOException {
        FolderWriter deposed = writer;
        save(1);
        writer = new FolderWriter(HOUR_MS);
        term = 2;
        save(2);
        sweep();
        FolderWriter successor = writer;

        writer = deposed;
        term = 1;
        assertThat(save(3)).isFalse();
        sweep();
        assertThat(deposed.lastSaveStart(FOLDER)).isEmpty();

        writer = successor;
        nowMs += HOUR_MS;
        sweep();
        assertThat(store.objects()).hasSize(1);
        assertThat(newest()).isEqualTo(2);
        assertThat(successor.dueFolders(Long.MAX_VALUE)).as("idle and clean").isEmpty();
    }

    @Test
    void aReaderStartsOverIfASaveDeletesThePartsOfALockedRevision() throws IOException {
        ListWriter lists = new ListWriter(writer, FOLDER);
        saveList(lists, 0);
        bucket.lock(key -> key.startsWith(FOLDER));
        List<RemoteObject> next = new ArrayList<>();
        store.beforeGet(key -> {
            if (next.isEmpty()) {
                next.addAll(store.inspect(objects -> saveList(lists, 10)));
            }
        });
        assertThat(new Backups(store).partition(ORIGIN).manifest().objects()).isEqualTo(next);
        assertThat(store.objects()).as("two revisions and one part").hasSize(3);
    }

    private List<RemoteObject> saveList(ListWriter lists, long from) throws IOException {
        List<RemoteObject> objects = LongStream.range(from, from + 10)
                .mapToObj(offset -> new RemoteObject(ORIGIN, offset, offset + 1, 1, 0, 100, 90, 0, 0))
                .toList();
        lists.save(
                store,
                new Revision(1, ++position),
                objects,
                4,
                (out, inline) -> new SavedPartition(from, Manifest.EMPTY.withObjects(inline)).write(out));
        return objects;
    }

    @Test
    void theCatalogShowsOnlyATopicsNewestRevision() throws IOException {
        bucket.lock(key -> true);
        Backups backups = new Backups(store);
        for (int saves = 1; saves <= 100; saves++) {
            SavedTopic topic = SavedTopic.builder().partitions(saves).build();
            backups.saveTopic(writer, "cluster", ORIGIN.topicId(), new Revision(1, saves), topic);
        }
        assertThat(Catalog.read(store, "").topics())
                .extracting(entry -> entry.topic().partitions())
                .containsExactly(100);
        assertThat(backups.forgetTopic("cluster", ORIGIN.topicId(), new Revision(2, 0)))
                .isFalse();
    }

    @Test
    void anArchivedRevisionNeedsAnotherSaveAndHidesNoOtherTopic() throws IOException {
        Backups backups = new Backups(store);
        SavedTopic topic = SavedTopic.builder().build();
        backups.saveTopic(writer, "cluster", ORIGIN.topicId(), Revision.ONLY, topic);
        backups.saveCluster(
                writer,
                "cluster",
                new UUID(7, 7),
                Revision.ONLY,
                SavedCluster.builder().build());
        bucket.transition(store.objects().keySet(), StorageClass.ARCHIVED);
        backups.saveTopic(writer, "other", ORIGIN.topicId(), Revision.ONLY, topic);

        Catalog catalog = Catalog.read(store, "");
        assertThat(catalog.topics()).map(Catalog.Entry::clusterId).containsExactly("other");
        assertThat(catalog.problems()).singleElement().asString().contains("is archived");
        assertThat(new Folders(store).intactRevision(Backups.topicFolder("cluster", ORIGIN.topicId()), ""))
                .isEmpty();
    }

    @Test
    void archivedOffsetsStopNoSaveButStillFailARestore() throws IOException {
        String folder = "cluster/-offsets/topic.0/";
        OffsetFolders.save(
                store, writer, folder, Revision.ONLY, SavedOffsets.builder().build());
        bucket.transition(store.objects().keySet(), StorageClass.ARCHIVED);

        assertThat(OffsetFolders.read(store, writer, folder)).isEmpty();
        assertThatThrownBy(() -> OffsetFolders.readAll(store, "cluster")).hasMessageContaining("is archived");
    }

    @Test
    void aListingFindsTheSupersededRevisionsAndTheNewestAmongAnyLeftovers() throws IOException {
        for (long seed = 0; seed < 300; seed++) {
            RandomGenerator random = new SplittableRandom(seed);
            store.objects().clear();
            bucket.keepVersions(1 + random.nextInt(50));
            List<String> expected = new ArrayList<>();
            for (int kept = random.nextInt(10); expected.size() < kept; ) {
                String key = FOLDER + "-superseded.000000000000" + (expected.size() + 1) + "-" + Revision.ONLY;
                store.objects().put(key, new byte[0]);
                expected.add(key);
            }
            for (int saves = 1 + random.nextInt(500); saves > 0; saves--) {
                term += random.nextInt(100) == 0 ? 1 : 0;
                position += random.nextLong(1L << random.nextInt(1 + (int) seed % 40));
                String key = FOLDER + new Revision(term, position, STARTED_MS + 1_000 - saves);
                store.objects().put(key, new byte[0]);
                bucket.addHiddenVersions(key, random.nextInt(3));
            }
            expected.add(store.objects().lastKey());
            assertThat(Listings.current(store, FOLDER))
                    .map(Listed::key)
                    .as("seed " + seed)
                    .isEqualTo(expected);
        }
    }
}

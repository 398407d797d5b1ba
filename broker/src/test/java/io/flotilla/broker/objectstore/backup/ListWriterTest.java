package io.flotilla.broker.objectstore.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.MergeRule;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Saves lists in parts, and compares the cost of an upload at two ages. */
final class ListWriterTest {
    private static final Origin ORIGIN = new Origin("cluster", new UUID(1, 1), 0);
    private static final String FOLDER = Backups.manifestFolder(ORIGIN);
    private static final int MINUTES_PER_DAY = 1_440;
    private static final int BUDGET_BYTES = 32 << 10;

    private final CountingStore store = new CountingStore();
    private final List<RemoteObject> objects = new ArrayList<>();
    private final FolderWriter folders = new FolderWriter(Long.MAX_VALUE);
    private ListWriter writer = new ListWriter(folders, FOLDER);
    private int term = 1;
    private long saves;
    private long endOffset;
    private int finished;

    private static final class CountingStore implements ObjectStore {
        final NavigableMap<String, byte[]> objects = new TreeMap<>();
        long putBytes;

        @Override
        public void put(String key, Content content) {
            try (InputStream in = content.open()) {
                objects.put(key, in.readAllBytes());
                putBytes += content.length();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public ByteBuffer get(String key, long position, int length) throws ObjectStoreException {
            if (!objects.containsKey(key)) {
                throw new ObjectStoreException(ObjectStoreException.Kind.NOT_FOUND, key);
            }
            return ByteBuffer.wrap(objects.get(key), (int) position, length);
        }

        @Override
        public Page list(String prefix, String after) {
            return new Page(
                    objects.subMap(prefix, prefix + "~").entrySet().stream()
                            .filter(entry -> entry.getKey().compareTo(after) > 0)
                            .map(entry -> new Listed(entry.getKey(), entry.getValue().length))
                            .toList(),
                    false);
        }

        @Override
        public void delete(List<String> keys) {
            keys.forEach(objects::remove);
        }
    }

    private void upload(long size) {
        long timeMs = TimeUnit.MINUTES.toMillis(endOffset);
        objects.add(new RemoteObject(ORIGIN, endOffset, ++endOffset, 1, 0, size, 90, timeMs, timeMs));
    }

    private void merge(int from, int count) {
        List<RemoteObject> run = objects.subList(from, from + count);
        RemoteObject last = run.get(count - 1);
        long size = 90 + run.stream().mapToLong(object -> object.size() - 90).sum();
        RemoteObject merged = new RemoteObject(
                ORIGIN,
                run.get(0).baseOffset(),
                last.endOffset(),
                1,
                1,
                size,
                90,
                last.maxTimestamp(),
                last.uploadedMs());
        run.clear();
        objects.add(from, merged);
    }

    private void uploadAndMerge(long size) {
        upload(size);
        MergeRule rule = new MergeRule(16, 8 << 20, TimeUnit.DAYS.toMillis(1));
        MergeRule.Choice choice = rule.choose(objects.subList(finished, objects.size()), (first, second) -> true);
        finished += choice.finishedObjects();
        if (!choice.run().isEmpty()) {
            merge(
                    finished
                            + objects.subList(finished, objects.size())
                                    .indexOf(choice.run().get(0)),
                    choice.run().size());
        }
    }

    private void save(int maxInline) throws IOException {
        writer.save(
                store,
                new Revision(term, ++saves),
                objects,
                maxInline,
                (out, inline) -> new SavedPartition(0, Manifest.EMPTY.withObjects(inline)).write(out));
        for (String folder : folders.dueFolders(0)) {
            folders.sweep(store, folder, 0);
        }
    }

    private List<RemoteObject> saved() throws IOException {
        return new Backups(store).partition(ORIGIN).manifest().objects();
    }

    /** Ages the partition to so many uploads, and returns the bytes of list per upload after that. */
    private long costAt(long uploads, long size, int measured) throws IOException {
        while (endOffset < uploads) {
            uploadAndMerge(size);
        }
        save(128);
        store.putBytes = 0;
        for (int i = 0; i < measured; i++) {
            uploadAndMerge(size);
            save(128);
        }
        assertThat(saved()).isEqualTo(objects);
        System.out.printf(
                "After %d uploads: %d objects, %d bytes per save%n",
                uploads, objects.size(), store.putBytes / measured);
        return store.putBytes / measured;
    }

    @Tag("ci")
    @Test
    void aQuietPartitionCostsAsMuchAfterAYearAsAfterATenthOfIt() throws IOException {
        long young = costAt(365 * MINUTES_PER_DAY / 10, 3_000, MINUTES_PER_DAY);
        long old = costAt(365 * MINUTES_PER_DAY, 3_000, MINUTES_PER_DAY);

        assertThat(old).isLessThan(Math.min(BUDGET_BYTES, 2 * young));
        assertThat(objects).hasSizeLessThan(1_000);
    }

    @Tag("ci")
    @Test
    void tenTerabytesCostAsMuchAsOne() throws IOException {
        long young = costAt(16_000, 64 << 20, 256);
        long old = costAt(160_000, 64 << 20, 256);

        assertThat(old).isLessThan(Math.min(BUDGET_BYTES, 2 * young));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everyChangeReadsBackAndLeavesFewParts(long seed) throws IOException {
        RandomGenerator random = new SplittableRandom(seed);
        for (int step = 0; step < 1_000; step++) {
            int action = random.nextInt(200);
            if (action < 20 && objects.size() > 3) {
                merge(random.nextInt(objects.size() - 3), 3);
            } else if (action < 40 && !objects.isEmpty()) {
                objects.remove(0);
            } else if (action == 40) {
                term++;
                writer = new ListWriter(folders, FOLDER);
            } else {
                upload(100);
            }
            save(4);
            assertThat(saved()).isEqualTo(objects);
            assertThat(store.objects).hasSizeLessThan(20);
        }
    }

    @Test
    void aDeposedLeaderLeavesItsSuccessorsParts() throws IOException {
        IntStream.range(0, 10).forEach(i -> upload(100));
        ListWriter deposed = writer;
        save(4);
        term = 2;
        writer = new ListWriter(folders, FOLDER);
        save(4);
        List<RemoteObject> newest = List.copyOf(objects);
        term = 1;
        writer = deposed;
        merge(0, 10);
        save(4);

        assertThat(saved()).isEqualTo(newest);
    }

    @Test
    void aLostPartIsCorruptionUntilTheNextWholeSave() throws IOException {
        IntStream.range(0, 10).forEach(i -> upload(100));
        save(4);
        store.objects.keySet().removeIf(key -> key.contains(".parts/"));
        assertThatThrownBy(this::saved).isInstanceOf(CorruptObjectException.class);
        assertThat(new Folders(store).intactRevision(FOLDER, "")).isEmpty();

        writer.forget();
        save(4);
        assertThat(saved()).isEqualTo(objects);
    }
}

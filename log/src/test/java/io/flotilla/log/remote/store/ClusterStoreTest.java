package io.flotilla.log.remote.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Content;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The cluster {@code ours} has used a store, and the directory holds only another cluster's object. */
class ClusterStoreTest {
    private static final Content BYTE = Content.of(new byte[1]);

    private ObjectStore directory;
    private ClusterStore store;

    @BeforeEach
    void open() throws IOException {
        MemoryFileSystem files = new MemoryFileSystem();
        files.createDirectories(Path.of("/share"));
        directory = FileObjectStore.open(files, Path.of("/share"), UUID::randomUUID, () -> 0);
        directory.put("theirs/object", BYTE);
        store = new ClusterStore(directory, StoreUrl.parse("file:///share"));
        store.expect(() -> Optional.of("ours"));
    }

    @Test
    void aStoreWithoutTheClustersObjectsIsAway() throws IOException {
        assertFails(Kind.UNAVAILABLE, () -> store.put("ours/new", BYTE));
        assertFails(Kind.UNAVAILABLE, () -> store.get("ours/old", 0, 1));
        assertFails(Kind.UNAVAILABLE, () -> store.list("ours/", ""));
        assertFails(Kind.UNAVAILABLE, () -> store.delete(List.of("ours/old")));

        assertThat(directory.list("ours/", "").objects()).isEmpty();
    }

    @Test
    void aStoreWithoutAMarkWorksIfItHasAnyOfThem() throws IOException {
        directory.put("ours/old", BYTE);

        store.delete(List.of("ours/old"));

        assertFails(Kind.NOT_FOUND, () -> store.get("ours/old", 0, 1));
    }

    @Test
    void aClaimedStoreWorksUntilItGoesAway() throws IOException {
        store.claim("ours");
        store.put("ours/new", BYTE);

        directory.delete(directory.list("ours/", "").objects().stream()
                .map(ObjectStore.Listed::key)
                .toList());

        assertFails(Kind.UNAVAILABLE, () -> store.put("ours/newer", BYTE));
    }

    @Test
    void aNewClusterUsesAnEmptyStore() throws IOException {
        store.expect(Optional::empty);

        assertThat(store.list("ours/", "").objects()).isEmpty();
    }

    private static void assertFails(Kind kind, ThrowingCallable call) {
        assertThatExceptionOfType(ObjectStoreException.class)
                .isThrownBy(call)
                .extracting(ObjectStoreException::kind)
                .isEqualTo(kind);
    }
}

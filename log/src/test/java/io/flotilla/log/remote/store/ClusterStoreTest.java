package io.flotilla.log.remote.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Content;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.ObjectStoreException.Kind;
import io.flotilla.log.remote.store.ClusterStore.Mark;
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
    private static final Mark CURRENT = new Mark("ours", new UUID(0, 2));
    private static final Mark WITHOUT_TOKEN = new Mark("ours", new UUID(0, 0));

    private ObjectStore directory;
    private ClusterStore store;

    @BeforeEach
    void open() throws IOException {
        MemoryFileSystem files = new MemoryFileSystem();
        files.createDirectories(Path.of("/share"));
        directory = FileObjectStore.open(files, Path.of("/share"), UUID::randomUUID, () -> 0);
        directory.put("theirs/object", BYTE);
        store = new ClusterStore(directory, StoreUrl.parse("file:///share"));
        store.expect(() -> Optional.of(CURRENT), any -> true);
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
    void neitherObjectsNorTheMarksOfOtherClaimsCount() throws IOException {
        directory.put("ours/old", BYTE);
        store.mark(WITHOUT_TOKEN);
        store.mark(new Mark("ours", new UUID(0, 1)));

        assertFails(Kind.UNAVAILABLE, () -> store.put("ours/new", BYTE));
        assertFails(Kind.UNAVAILABLE, store::renewMark);
        assertThat(store.isAway()).isTrue();
    }

    @Test
    void aClaimThatWasNeverCommittedLeavesTheStoreInUse() throws IOException {
        store.mark(CURRENT);
        store.mark(new Mark("ours", new UUID(0, 3)));

        assertThat(store.isAway()).isFalse();
    }

    @Test
    void withoutATokenTheEvidenceDecidesOnce() throws IOException {
        store.expect(() -> Optional.of(WITHOUT_TOKEN), unmarked -> ClusterStore.exists(unmarked, "ours/records"));
        directory.put("ours/state", BYTE);
        assertThat(store.isAway()).isTrue();

        directory.put("ours/records", BYTE);
        store.delete(List.of("ours/records"));

        assertFails(Kind.NOT_FOUND, () -> store.get("ours/records", 0, 1));
    }

    @Test
    void aRenewalWritesTheMarkAgain() throws IOException {
        directory.put(CURRENT.key(), BYTE);

        store.renewMark();

        assertThat(directory.get(CURRENT.key(), 0, 100).remaining()).isGreaterThan(1);
    }

    @Test
    void aClaimedStoreWorksUntilItGoesAway() throws IOException {
        store.mark(CURRENT);
        store.put("ours/new", BYTE);

        directory.delete(directory.list("ours/", "").objects().stream()
                .map(ObjectStore.Listed::key)
                .toList());

        assertFails(Kind.UNAVAILABLE, () -> store.put("ours/newer", BYTE));
    }

    @Test
    void aNewClusterUsesAnEmptyStore() throws IOException {
        store.expect(Optional::empty, any -> false);

        assertThat(store.list("ours/", "").objects()).isEmpty();
    }

    private static void assertFails(Kind kind, ThrowingCallable call) {
        assertThatExceptionOfType(ObjectStoreException.class)
                .isThrownBy(call)
                .extracting(ObjectStoreException::kind)
                .isEqualTo(kind);
    }
}

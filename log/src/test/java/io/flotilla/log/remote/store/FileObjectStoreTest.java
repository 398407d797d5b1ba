package io.flotilla.log.remote.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Content;
import io.flotilla.log.remote.ObjectStoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What is special about a directory. The contract of all stores is among the integration tests. */
class FileObjectStoreTest {
    private static final Path ROOT = Path.of("/store");
    private static final byte[] BYTES = {1, 2, 3};

    private final MemoryFileSystem files = new MemoryFileSystem();
    private long nowMs;
    private ObjectStore store;

    @BeforeEach
    void createStore() throws IOException {
        files.setClock(() -> nowMs);
        SmallFiles.createDirectories(files, ROOT);
        store = open();
    }

    private ObjectStore open() throws IOException {
        return FileObjectStore.open(files, ROOT, () -> new UUID(0, 0), () -> nowMs);
    }

    @Test
    void putsAndDeletionsSurviveAPowerLoss() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            String key = "topic/" + seed + "/object";
            store.put(key, Content.of(BYTES));
            files.powerLoss(new Random(seed));
            assertThat(store.get(key, 0, 10)).isEqualTo(ByteBuffer.wrap(BYTES));

            store.delete(List.of(key));
            files.powerLoss(new Random(seed));
            assertThat(files.list(ROOT)).isEmpty();
        }
    }

    @Test
    void aMissingDirectoryIsAnOutageAndNotAnEmptyStore() throws IOException {
        files.rename(ROOT, Path.of("/unmounted"));
        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> store.put("a/b", Content.of(BYTES)),
                () -> store.get("a/b", 0, 1),
                () -> store.list("", ""),
                () -> store.delete(List.of("a/b")))) {
            assertThatThrownBy(call)
                    .isInstanceOfSatisfying(
                            ObjectStoreException.class,
                            e -> assertThat(e.isRetriable()).isTrue());
        }
        assertThatThrownBy(this::open).hasMessage("Directory /store does not exist; create or mount it");
    }

    @Test
    void anUnfinishedObjectIsHiddenAndRemovedAfterADay() throws IOException {
        SmallFiles.write(files, ROOT.resolve("crashed.incoming"), ByteBuffer.wrap(BYTES));
        assertThat(store.list("", "").objects()).isEmpty();
        assertThat(files.list(ROOT)).hasSize(1);

        nowMs += Duration.ofDays(1).toMillis();
        assertThat(store.list("", "").objects()).isEmpty();
        assertThat(files.list(ROOT)).isEmpty();
    }

    @Test
    void anImmutableFileIsRefusedAndKeepsNoOther() throws IOException {
        store.put("topic/held", Content.of(BYTES));
        store.put("topic/other", Content.of(BYTES));
        files.setFaults((operation, path) -> {
            if (operation == MemoryFileSystem.Operation.DELETE && path.endsWith("held")) {
                throw new FileSystemException(path.toString(), null, "Operation not permitted");
            }
        });

        assertThatThrownBy(() -> store.delete(List.of("topic/held", "topic/other")))
                .isInstanceOfSatisfying(
                        ObjectStoreException.class,
                        e -> assertThat(e.kind()).isEqualTo(ObjectStoreException.Kind.REFUSED));
        assertThat(store.list("", "").objects())
                .extracting(ObjectStore.Listed::key)
                .containsExactly("topic/held");
    }

    @Test
    void aKeyCannotLeaveTheDirectory() {
        assertThatThrownBy(() -> store.get("a/../../b", 0, 1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> store.get("/b", 0, 1)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void urlsAreParsedOrExplained() {
        assertThat(StoreUrl.parse("file:///mnt/tier/")).isEqualTo(new StoreUrl.Directory(Path.of("/mnt/tier")));
        assertThat(StoreUrl.parse("s3://logs")).isEqualTo(new StoreUrl.Bucket("logs", ""));
        assertThat(StoreUrl.parse("s3://logs/eu/prod")).isEqualTo(new StoreUrl.Bucket("logs", "eu/prod/"));
        assertThatThrownBy(() -> StoreUrl.parse("file://tier")).hasMessageContaining("file:///DIR");
        assertThatThrownBy(() -> StoreUrl.parse("s3://Logs")).hasMessageContaining("lowercase");
        assertThatThrownBy(() -> StoreUrl.parse("s3://logs/../other")).hasMessageContaining("prefix");
        assertThat(StoreUrl.parse("azure://acme/logs/eu/prod"))
                .isEqualTo(new StoreUrl.Container("acme", "logs", "eu/prod/"))
                .hasToString("azure://acme/logs/eu/prod/");
        assertThatThrownBy(() -> StoreUrl.parse("azure://acme")).hasMessageContaining("ACCOUNT/CONTAINER");
        assertThatThrownBy(() -> StoreUrl.parse("azure://acme/logs?sig=x")).hasMessageContaining("SAS_TOKEN");
    }

    @Test
    void aClusterIdInAnotherCaseCannotTouchAClustersObjects() throws IOException {
        files.ignoreCase();
        files.delete(ROOT);
        createStore();
        store.put("prod/-offsets/1", Content.of(BYTES));

        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> store.put("Prod/-offsets/1", Content.of(new byte[1])),
                () -> store.get("Prod/-offsets/1", 0, 1),
                () -> store.delete(List.of("Prod/-offsets/1")))) {
            assertThatThrownBy(call).hasMessageContaining("Prod collides with prod");
        }
        assertThat(store.list("Prod/", "").objects()).isEmpty();
        assertThat(store.get("prod/-offsets/1", 0, 10)).isEqualTo(ByteBuffer.wrap(BYTES));
    }
}

package io.flotilla.broker.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A broker has started with the store {@code /store}, which has gone since. */
class KnownStoresTest {
    private final MemoryFileSystem files = new MemoryFileSystem();

    private static BrokerConfig config(String url, String logDirs) {
        return BrokerConfig.of(Map.of(
                "node.id",
                "1",
                "log.dirs",
                logDirs,
                "remote.log.storage.system.enable",
                "true",
                "remote.storage.url",
                url));
    }

    @BeforeEach
    void startOnce() throws IOException {
        files.createDirectories(Path.of("/a"));
        files.createDirectories(Path.of("/b"));
        new KnownStores(config("file:///store", "/a,/b"), files).save();
    }

    @Test
    void itStartsAgainAndUsesTheStoreOnceThatIsBack() throws IOException {
        try (ObjectStore store = ObjectStores.open(config("file:///store", "/replaced,/b"), files)) {
            assertThatThrownBy(() -> store.list("", "")).hasMessageContaining("does not exist");

            files.createDirectories(Path.of("/store"));
            store.put("key", ObjectStore.Content.of(new byte[1]));
            assertThat(store.list("", "").objects()).hasSize(1);
        }
    }

    @Test
    void aStoreThatIsNewToItStillStopsTheStart() {
        assertThatThrownBy(() -> ObjectStores.open(config("file:///stroe", "/a,/b"), files))
                .hasMessageContaining("/stroe does not exist; create or mount it");
    }
}

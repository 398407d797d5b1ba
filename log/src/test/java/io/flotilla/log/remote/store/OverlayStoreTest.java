package io.flotilla.log.remote.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.remote.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class OverlayStoreTest {
    private static final ObjectStore.Content BYTE = ObjectStore.Content.of(new byte[1]);

    @Test
    void pagesInterleaveAndOnlyTheOwnStoreChanges() throws IOException {
        ObjectStore own = open();
        ObjectStore source = open();
        List<String> keys = new ArrayList<>();
        for (int i = 10_000; i < 11_600; i++) {
            String key = i / 100 + "/" + i;
            keys.add(key);
            (i % 4 == 0 ? own : source).put(key, BYTE);
        }
        ObjectStore overlay = new OverlayStore(own, source);
        assertThat(list(overlay)).isEqualTo(keys);
        assertThat(overlay.get(keys.get(1), 0, 1).remaining()).isOne();

        List<String> before = list(source);
        overlay.delete(keys.subList(0, 1_000));
        overlay.delete(keys.subList(1_000, 1_500));
        assertThat(list(overlay)).isEqualTo(keys.subList(1_500, 1_600));
        overlay.put("new/object", BYTE);
        assertThat(list(source)).isEqualTo(before);
    }

    private static ObjectStore open() throws IOException {
        MemoryFileSystem files = new MemoryFileSystem();
        files.createDirectories(Path.of("/store"));
        return FileObjectStore.open(files, Path.of("/store"), UUID::randomUUID, () -> 0);
    }

    private static List<String> list(ObjectStore store) throws IOException {
        List<String> keys = new ArrayList<>();
        for (ObjectStore.Page page = store.list("", ""); ; page = store.list("", page.lastKey())) {
            page.objects().forEach(object -> keys.add(object.key()));
            if (!page.hasMore()) {
                return keys;
            }
        }
    }
}

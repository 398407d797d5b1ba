package io.flotilla.itests.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Content;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStore.Page;
import io.flotilla.log.remote.ObjectStoreException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** What every {@link ObjectStore} must do. */
abstract class ObjectStoreContract {
    private ObjectStore store;

    /** Opens an empty store. */
    abstract ObjectStore open(String name) throws IOException;

    @BeforeEach
    void openStore(TestInfo test) throws IOException {
        store = open(test.getTestMethod().orElseThrow().getName());
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    private void put(String key, String text) throws IOException {
        store.put(key, Content.of(text.getBytes(UTF_8)));
    }

    private String get(String key, long position, int length) throws IOException {
        return UTF_8.decode(store.get(key, position, length)).toString();
    }

    private List<String> keys(String prefix, String after) throws IOException {
        return store.list(prefix, after).objects().stream().map(Listed::key).toList();
    }

    private void assertMissing(String key) {
        assertThatThrownBy(() -> store.get(key, 0, 1))
                .isInstanceOfSatisfying(
                        ObjectStoreException.class,
                        e -> assertThat(e.kind()).isEqualTo(ObjectStoreException.Kind.NOT_FOUND));
    }

    @Test
    void readsRangesOfTheLastVersion() throws IOException {
        assertMissing("a%2Eb/c");
        put("a%2Eb/c", "an older and longer version");
        put("a%2Eb/c", "0123456789");

        assertThat(get("a%2Eb/c", 2, 3)).isEqualTo("234");
        assertThat(get("a%2Eb/c", 8, 100)).isEqualTo("89");
        assertThat(get("a%2Eb/c", 10, 1)).isEmpty();
        assertThat(store.list("", "").objects()).containsExactly(new Listed("a%2Eb/c", 10));
    }

    @Test
    void listsByPrefixInTheOrderOfKeys() throws IOException {
        for (String key : List.of("t/2/a", "t/10/a", "t/1/b", "t/1/a", "u")) {
            put(key, "x");
        }
        assertThat(keys("", "")).containsExactly("t/1/a", "t/1/b", "t/10/a", "t/2/a", "u");
        assertThat(keys("t/1/", "")).containsExactly("t/1/a", "t/1/b");
        assertThat(keys("t/1", "")).containsExactly("t/1/a", "t/1/b", "t/10/a");
        assertThat(keys("t/", "t/1/a")).containsExactly("t/1/b", "t/10/a", "t/2/a");
        assertThat(keys("", "t/1/~")).containsExactly("t/10/a", "t/2/a", "u");
        assertThat(keys("", "t/~")).containsExactly("u");
        assertThat(store.list("v/", "")).isEqualTo(new Page(List.of(), false));
    }

    @Test
    void sortsSignsAndCasesByTheirBytesAndStartsAfterAnyKey() throws IOException {
        List<String> keys = Stream.of("%", "*", "+", "-", "0", "B", "_", "a", "~")
                .map(sign -> "s/k" + sign + "1")
                .toList();
        for (String key : keys) {
            put(key, key);
        }
        for (int i = 0; i < keys.size(); i++) {
            String key = keys.get(i);
            assertThat(get(key, 0, 100)).isEqualTo(key);
            assertThat(keys("s/", key)).isEqualTo(keys.subList(i + 1, keys.size()));
            assertThat(keys("s/", key.substring(0, key.length() - 1))).isEqualTo(keys.subList(i, keys.size()));
        }
    }

    @Test
    @Tag("full")
    void listsInPagesAndDeletesAPageAtOnce() throws IOException {
        List<String> keys = IntStream.rangeClosed(0, ObjectStore.MAX_KEYS)
                .mapToObj("p/%04d"::formatted)
                .toList();
        for (String key : keys) {
            put(key, "");
        }
        Page first = store.list("p/", "");
        assertThat(first.objects()).map(Listed::key).isEqualTo(keys.subList(0, ObjectStore.MAX_KEYS));
        assertThat(first.hasMore()).isTrue();
        assertThat(store.list("p/", first.lastKey())).isEqualTo(new Page(List.of(new Listed("p/1000", 0)), false));

        store.delete(keys.subList(0, ObjectStore.MAX_KEYS));
        assertThat(keys("", "")).containsExactly("p/1000");
        store.delete(List.of("p/0000", "p/1000", "never/written"));
        store.delete(List.of());
        assertThat(keys("", "")).isEmpty();
    }

    @Test
    void storesALargeObject() throws IOException {
        byte[] bytes = new byte[11 << 20];
        new Random(1).nextBytes(bytes);
        store.put("large", Content.of(bytes));

        assertThat(store.get("large", 0, bytes.length + 1).mismatch(ByteBuffer.wrap(bytes)))
                .isEqualTo(-1);
    }

    @Test
    void contentThatBreaksOffLeavesNoObject() throws IOException {
        Content broken = new Content() {
            @Override
            public long length() {
                return 1 << 20;
            }

            @Override
            public InputStream open() {
                return new ByteArrayInputStream(new byte[500_000]);
            }
        };
        assertThatThrownBy(() -> store.put("broken", broken)).isInstanceOf(ObjectStoreException.class);
        assertMissing("broken");
        assertThat(keys("", "")).isEmpty();
    }
}

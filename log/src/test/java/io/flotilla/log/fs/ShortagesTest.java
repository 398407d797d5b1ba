package io.flotilla.log.fs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShortagesTest {
    private static final Path FILE = Path.of("quota", "segment");
    private static final Closeable OPENED = () -> {};
    private static final String NO_SPACE = "Auf dem Ger\u00e4t ist kein Speicherplatz mehr verf\u00fcgbar";

    private final Shortages withDescriptors = new Shortages(() -> OPENED, NO_SPACE);

    @ParameterizedTest
    @ValueSource(strings = {"Too many open files", "No file descriptors available", "Zu viele offene Dateien"})
    void aShortageOfDescriptorsIsKnownInAnyWords(String words) {
        Shortages shortages = new Shortages(failing(words), null);

        assertThatThrownBy(() -> shortages.open(FILE, failing(words))).isInstanceOf(TooManyOpenFilesException.class);
    }

    @Test
    void aShortageThatEndsBeforeTheProbeFailsNothing() throws IOException {
        AtomicInteger attempts = new AtomicInteger();

        Closeable opened = withDescriptors.open(
                FILE,
                () -> attempts.incrementAndGet() < 3
                        ? failing("No file descriptors available").open()
                        : OPENED);

        assertThat(opened).isSameAs(OPENED);
    }

    @Test
    void aFailingDiskIsNoShortage() {
        assertThatThrownBy(() -> withDescriptors.open(FILE, failing("I/O error")))
                .isExactlyInstanceOf(FileSystemException.class)
                .matches(e -> !withDescriptors.isFull(FILE, (IOException) e));
    }

    @ParameterizedTest
    @ValueSource(strings = {NO_SPACE, "No space left on device", "Disk quota exceeded", "Quota exceeded"})
    void aFullDiskIsKnownInTheWordsOfEachSystem(String words) {
        assertThat(withDescriptors.isFull(FILE, new IOException(words))).isTrue();
    }

    private static Shortages.Opening<Closeable> failing(String words) {
        return () -> {
            throw new FileSystemException(FILE.toString(), null, words);
        };
    }
}

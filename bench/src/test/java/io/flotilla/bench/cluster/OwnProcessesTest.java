package io.flotilla.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class OwnProcessesTest {
    private static final int FILES = 3_000;

    /** After Ctrl-C the end of the program deletes everything, while the benchmark that fails for it deletes its cluster. */
    @RepeatedTest(10)
    void whatSomebodyElseDeletesMeanwhileIsNoReasonToLeaveTheRest(@TempDir Path parent) throws Exception {
        Path root = Files.createDirectory(parent.resolve("data"));
        for (int i = 0; i < FILES; i++) {
            Files.createFile(root.resolve("segment-" + i));
        }
        List<Path> files = new ArrayList<>();
        try (var listed = Files.newDirectoryStream(root)) {
            listed.forEach(files::add);
        }
        // From the other end, so that the two meet.
        Collections.reverse(files);
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<Void> somebodyElse = CompletableFuture.runAsync(
                () -> {
                    for (Path file : files) {
                        deleteIfExists(file);
                        begun.countDown();
                    }
                },
                Thread::startVirtualThread);
        assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();

        OwnProcesses.delete(root);

        somebodyElse.get(30, TimeUnit.SECONDS);
        assertThat(root).doesNotExist();
    }

    private static void deleteIfExists(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

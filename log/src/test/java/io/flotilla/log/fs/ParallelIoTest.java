package io.flotilla.log.fs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ParallelIoTest {
    private final List<Runnable> helpers = new ArrayList<>();

    @Test
    void theCallerDoesEverythingIfNoHelperStarts() throws IOException {
        List<Integer> done = new ArrayList<>();
        ParallelIo.forEach(new JdkFileSystem(), List.of(1, 2, 3), helpers::add, done::add);
        helpers.forEach(Runnable::run);
        assertThat(done).containsExactly(1, 2, 3);
    }

    @Test
    void aShortageDoesNotHideAFailedSync() {
        assertThatThrownBy(() -> ParallelIo.forEach(new JdkFileSystem(), List.of(1, 2), helpers::add, item -> {
                    if (item == 2) {
                        throw new NoSpaceException("full", null);
                    }
                    helpers.get(0).run();
                    throw new IOException("failed sync");
                }))
                .hasMessage("failed sync");
    }
}

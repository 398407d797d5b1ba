package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TrimLockTest {
    private final TrimLock lock = new TrimLock();

    @Test
    void aTrimWaitsForAllWritesAndAdmitsNoNewOne() {
        assertThat(lock.tryBeginWrite()).isTrue();
        assertThat(lock.tryBeginWrite()).isTrue();
        var mayRun = lock.beginTrim();
        assertThat(lock.tryBeginWrite()).isFalse();

        lock.endWrite();
        assertThat(mayRun).isNotDone();
        lock.endWrite();
        assertThat(mayRun).isDone();

        assertThat(lock.beginTrim()).isDone();
        lock.endTrim();
        assertThat(lock.tryBeginWrite()).isFalse();
        lock.endTrim();
        assertThat(lock.tryBeginWrite()).isTrue();
    }
}

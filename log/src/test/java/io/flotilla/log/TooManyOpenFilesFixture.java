package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem.Faults;
import io.flotilla.log.model.ReadResult;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;

/**
 * A process that can open no more files knows nothing about those it cannot open: it damages none, sets none aside, and goes on
 * where it was once it can. Each test lets one more file be opened before it is short of them, until what it tries succeeds.
 */
abstract class TooManyOpenFilesFixture {
    static final int RECORDS = 30;
    static final int MOST_FILES = 200;

    final List<LogFixture> fixtures = new ArrayList<>();

    @AfterEach
    void giveBackMemory() {
        fixtures.forEach(LogFixture::kill);
    }

    LogFixture opened(UnaryOperator<FileSystem> seenAs) throws IOException {
        LogFixture fixture = new LogFixture();
        fixture.hasPeers = true;
        fixture.files = seenAs.apply(fixture.disk);
        fixture.open();
        fixtures.add(fixture);
        return fixture;
    }

    LogFixture filled() throws IOException {
        LogFixture fixture = opened(disk -> disk);
        fixture.fill(RECORDS, 11);
        return fixture;
    }

    static byte[] all(LogFixture fixture) {
        ByteBuf all = Unpooled.buffer();
        for (long next = fixture.log.firstIndex(); next <= fixture.log.lastIndex(); ) {
            ReadResult.Batches batches = fixture.entries(next, fixture.log.lastIndex(), 1 << 20);
            all.writeBytes(batches.bytes());
            batches.bytes().release();
            next = batches.lastIndex() + 1;
        }
        return ByteBufUtil.getBytes(all);
    }

    static void assertNothingIsSetAside(LogFixture fixture) throws IOException {
        assertThat(fixture.disk.list(LogFixture.ROOT)).noneMatch(name -> name.endsWith("-stray"));
        assertThat(fixture.disk.list(fixture.path())).noneMatch(name -> name.endsWith(".quarantine"));
        assertThat(fixture.log.flags().isForgetful()).isFalse();
        assertThat(fixture.failure).isNull();
        assertThat(fixture.directory.failure()).isNull();
    }

    static void assertWholeOnceReopened(LogFixture fixture, byte[] expected) throws IOException {
        fixture.disk.setFaults(Faults.none());
        fixture.open();
        fixture.log.tick(fixture.now);
        assertThat(all(fixture)).isEqualTo(expected);
        assertNothingIsSetAside(fixture);
    }

    /** Something to be tried while few files can be opened; whether it succeeds. */
    interface Attempt {
        boolean succeeds(int files) throws IOException;
    }

    static void tryUntilItSucceeds(Attempt attempt) throws IOException {
        int files = 0;
        while (!attempt.succeeds(files)) {
            assertThat(++files).isLessThan(MOST_FILES);
        }
        assertThat(files).isPositive();
    }
}

package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.fs.CountingFiles;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A log is read by a process that can open few files. */
class TooManyOpenFilesToReadTest extends TooManyOpenFilesFixture {
    @Test
    void aReadSaysThatItCouldNotBeDoneAndNotThatTheLogIsDamaged() throws IOException {
        byte[] expected = all(filled());
        tryUntilItSucceeds(files -> {
            LogFixture fixture = opened(CountingFiles::new);
            fixture.fill(RECORDS, 11);
            // The indexes must be made anew for some of the reads.
            fixture.disk.delete(SegmentFiles.index(fixture.path(), 0));
            fixture.openAtMost(files);
            boolean done = true;
            for (long offset = 0; offset < RECORDS && done; offset++) {
                done = isRead(fixture.await(fixture.log.fetch(offset, RECORDS, 1, true)))
                        && isRead(fixture.await(fixture.log.fetchToSend(offset, RECORDS, 1 << 20, true)))
                        && isRead(fixture.await(fixture.log.readEntries(offset + 1, fixture.log.lastIndex(), 1)));
            }
            fixture.openFreely();
            assertThat(all(fixture)).isEqualTo(expected);
            assertNothingIsSetAside(fixture);
            fixture.close();
            assertThat(((CountingFiles) fixture.files).open)
                    .as("files left open")
                    .isZero();
            return done;
        });
    }

    private static boolean isRead(ReadResult result) {
        if (result instanceof ReadResult.Batches batches) {
            batches.bytes().release();
            return true;
        }
        assertThat(result)
                .isInstanceOfSatisfying(
                        ReadResult.Unavailable.class,
                        unavailable ->
                                assertThat(unavailable.cause()).hasMessageContaining("Raise the limit of open files"));
        return false;
    }

    @Test
    void aSearchByTimeFailsAndIsNotTakenForDamage() throws IOException {
        tryUntilItSucceeds(files -> {
            LogFixture fixture = filled();
            fixture.openAtMost(files);
            List<CompletableFuture<RecordPosition>> searches = new ArrayList<>();
            for (long time = 0; time < RECORDS; time += 5) {
                searches.add(fixture.log.findByTimestamp(time, RECORDS));
                searches.add(fixture.log.findMaxTimestamp(time + 1));
            }
            fixture.tasks.runAll();
            boolean done = true;
            for (CompletableFuture<RecordPosition> search : searches) {
                assertThat(search).isDone();
                if (search.isCompletedExceptionally()) {
                    done = false;
                    assertThatThrownBy(search::join).hasCauseInstanceOf(ShortageException.class);
                }
            }
            fixture.openFreely();
            for (long time = 0; time < RECORDS; time++) {
                assertThat(fixture.await(fixture.log.findByTimestamp(time, RECORDS))
                                .offset())
                        .isEqualTo(time);
            }
            fixture.close();
            return done;
        });
    }

    @Test
    void aLookForDamageFindsNoneInFilesThatCannotBeOpened() throws IOException {
        LogFixture fixture = filled();
        Path segment = SegmentFiles.log(fixture.path(), 0);
        fixture.openAtMost(0);
        CompletableFuture<DamagedSpot> looked = fixture.log.repairs().find(new Damage(segment, 0, "somebody says so"));
        fixture.tasks.runAll();
        assertThatThrownBy(looked::join).hasCauseInstanceOf(ShortageException.class);
        fixture.openFreely();
        assertThat(fixture.await(fixture.log.repairs().find(new Damage(segment, 0, "somebody says so"))))
                .isNull();
        fixture.close();
    }

    @Test
    void indexesThatCannotBeKeptAreUsedAllTheSame() throws IOException {
        LogFixture fixture = filled();
        Path index = SegmentFiles.index(fixture.path(), 0);
        fixture.disk.delete(index);
        // Room for a name, but not for what is in it.
        fixture.disk.setCapacity(1);
        ReadResult.Batches batches = fixture.fetch(3, RECORDS, 1);
        assertThat(batches.lastIndex()).isPositive();
        batches.bytes().release();
        assertThat(fixture.disk.exists(index)).isFalse();
        assertThat(fixture.disk.list(fixture.path())).noneMatch(name -> name.endsWith(SmallFiles.TEMPORARY));
        fixture.disk.setCapacity(Long.MAX_VALUE);
        fixture.fetch(3, RECORDS, 1).bytes().release();
        assertThat(fixture.disk.exists(index)).isTrue();
        fixture.close();
    }
}

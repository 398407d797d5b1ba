package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.model.Configuration;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.Losses;
import io.flotilla.log.write.LogWriter;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a log that acknowledges before it syncs remembers of that. */
class WriteCachingTest {
    private static final LogConfig SYNCED = LogFixture.SMALL.toBuilder().build();
    private static final LogConfig CACHED =
            LogFixture.SMALL.toBuilder().writeCaching(true).build();

    private final LogFixture fixture = new LogFixture();

    @BeforeEach
    void open() throws IOException {
        fixture.config = CACHED;
        fixture.open();
        fixture.fill(5, 2);
        fixture.tasks.runAll();
        assertThat(fixture.durable).last().isEqualTo(fixture.log.lastIndex());
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void losePower() throws IOException {
        fixture.kill();
        fixture.disk.powerLoss(Seeds.random(1));
        fixture.open();
    }

    @Test
    void entriesMayBeMissingAfterALossOfPowerUntilTheGroupSaysThatNoneAre() throws IOException {
        losePower();
        assertThat(fixture.log.flags().isIncomplete()).isTrue();
        fixture.kill();
        fixture.open();
        assertThat(fixture.log.flags().isIncomplete()).isTrue();
        fixture.log.flags().complete();
        fixture.tasks.runAll();
        assertThat(fixture.log.flags().isIncomplete()).isFalse();
        fixture.kill();
        fixture.open();
        assertThat(fixture.log.flags().isIncomplete()).isFalse();
    }

    @Test
    void noneAreMissingWhereTheMachineWentOn() throws IOException {
        long last = fixture.log.lastIndex();
        fixture.kill();
        fixture.open();
        assertThat(fixture.log.flags().isIncomplete()).isFalse();
        assertThat(fixture.log.lastIndex()).isEqualTo(last);
    }

    @Test
    void whoeverSyncsFromNowOnHasEverythingSynced() throws IOException {
        long last = fixture.log.lastIndex();
        fixture.log.reconfigure(SYNCED);
        fixture.tasks.runAll();
        fixture.config = SYNCED;
        losePower();
        assertThat(fixture.log.flags().isIncomplete()).isFalse();
        assertThat(fixture.log.lastIndex()).isEqualTo(last);
    }

    @Test
    void whatCountsIsHowEntriesWereWrittenNotHowTheyAreToBe() throws IOException {
        fixture.config = SYNCED;
        losePower();
        assertThat(fixture.log.flags().isIncomplete()).isTrue();
        fixture.log.flags().complete();
        fixture.tasks.runAll();
        losePower();
        assertThat(fixture.log.flags().isIncomplete()).isFalse();
    }

    @Test
    void whatHasComeSinceTheLossOfPowerLacksNothing() throws IOException {
        losePower();
        LogId id = new LogId("other", LogFixture.ID.topicId(), 1);
        for (int i = 0; i < 2; i++) {
            OpenResult result = fixture.directory.logs().open(id, new byte[0], CACHED, 0, Losses.FETCHED);
            PartitionLog other = ((OpenResult.Opened) result).log();
            assertThat(other.flags().isIncomplete()).isFalse();
            other.start(fixture.tasks.loop, new LogListener() {
                @Override
                public void durable(long lastIndex) {}

                @Override
                public void failed(LogFailure failure) {}
            });
            other.close();
            fixture.tasks.runAll();
        }
    }

    @Test
    void whoeverCachesFromNowOnSaysSoFirst() throws IOException {
        fixture.log.reconfigure(SYNCED);
        fixture.tasks.runAll();
        fixture.log.reconfigure(CACHED);
        fixture.log.append(Batches.records(Compression.NONE, 60, 1), 3, 0);
        fixture.tasks.runAll();
        losePower();
        assertThat(fixture.log.flags().isIncomplete()).isTrue();
    }

    @Test
    void whatIsInstalledInPlaceOfALogThatCachesDoesSoToo() throws IOException {
        fixture.log.installSnapshot(fixture.log.snapshotForInstall().bytes());
        fixture.log.append(Batches.leaderChange(1, 4), 4, 0);
        fixture.tasks.runAll();
        losePower();
        assertThat(fixture.log.flags().isIncomplete()).isTrue();
    }

    @Test
    void aConfigurationCountsOnceItIsSyncedAndSoDoesWhatFollows() throws IOException {
        int[] syncs = {0};
        fixture.durable.clear();
        fixture.disk.setFaults((operation, path) -> {
            if (operation == Operation.SYNC) {
                assertThat(fixture.durable).isEmpty();
                syncs[0]++;
            }
        });
        fixture.log.append(Batches.voters(new byte[] {1}), 3, 0);
        fixture.log.append(Batches.records(Compression.NONE, 60, 1), 3, 0);
        fixture.tasks.runAll();
        long last = fixture.log.lastIndex();
        assertThat(syncs[0]).isPositive();
        assertThat(fixture.durable).last().isEqualTo(last);

        fixture.disk.setFaults((operation, path) -> {});
        losePower();
        assertThat(fixture.log.lastIndex()).isGreaterThanOrEqualTo(last - 1);
        assertThat(fixture.log.configurations()).last().returns(last - 1, Configuration::index);
    }

    /** The disk may be quicker to write it than the log is to ask for the sync. */
    @Test
    void aConfigurationThatIsOnlyWrittenDoesNotCountYet() {
        DiskProgress disk = new DiskProgress(0);
        List<Configuration> configurations =
                List.of(new Configuration(0, new byte[0]), new Configuration(5, new byte[0]));
        assertThat(disk.done(7, false, configurations)).isTrue();
        assertThat(disk.durableIndex()).isEqualTo(4);
        assertThat(disk.done(7, true, configurations)).isTrue();
        assertThat(disk.durableIndex()).isEqualTo(7);
    }

    /** A new replica can learn that its whole log has expired before its disk has written it. */
    @Test
    void theDiskMayReportEntriesThatRetentionHasDropped() {
        fixture.log.append(Batches.records(Compression.NONE, 60, 1), 3, 0);
        long configuration = fixture.log.append(Batches.voters(new byte[1]), 3, 0);
        fixture.log.append(Batches.logStart(fixture.log.logEndOffset()), 3, 0);
        fixture.log.committed(fixture.log.lastIndex());
        assertThat(fixture.log.firstIndex()).isGreaterThan(configuration);

        fixture.tasks.runAll();
        assertThat(fixture.durable).contains(configuration - 1).endsWith(fixture.log.lastIndex());
    }

    /** Recovery relies on it to tell what an interrupted write leaves from damage. */
    @Test
    void noMoreIsWrittenBetweenTwoSyncsThanRecoveryExpects() {
        fixture.log.reconfigure(LogFixture.SMALL.toBuilder()
                .segmentBytes(1 << 30)
                .writeCaching(true)
                .build());
        fixture.log.append(Batches.records(Compression.NONE, 60, 1), 3, 0);
        fixture.tasks.runAll();
        int[] syncs = {0};
        fixture.disk.setFaults((operation, path) -> syncs[0] += operation == Operation.SYNC ? 1 : 0);
        int megabytes = 20;
        for (int i = 0; i < megabytes; i++) {
            fixture.log.append(Batches.records(Compression.NONE, 1 << 20, 1), 3, 0);
            fixture.tasks.runAll();
        }
        int atLeast = megabytes / (LogWriter.MOST_UNSYNCED_BYTES >> 20) - 1;
        assertThat(syncs[0]).isGreaterThanOrEqualTo(atLeast);
    }

    @Test
    void aRequestedSyncProtectsWhatWasOnlyWritten() throws IOException {
        long last = fixture.log.append(Batches.zeros(10), fixture.log.lastTerm(), 0);
        fixture.tasks.runAll();
        fixture.log.sync();
        fixture.tasks.runAll();
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());

        assertThat(fixture.open().lastIndex()).isEqualTo(last);
    }
}

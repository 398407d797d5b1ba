package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.dir.LogMove;
import io.flotilla.log.dir.OpenResult;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.Losses;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs that share directories keep what was durable, and nothing comes back that has gone. */
class DirectoriesTest {
    @ParameterizedTest
    @MethodSource("io.flotilla.log.Seeds#few")
    void keepWhatWasDurable(long seed) throws IOException {
        DirectoriesWorkload workload = new DirectoriesWorkload(seed);
        for (int life = 0; life < 15; life++) {
            workload.work(workload.random.nextInt(200));
            switch (workload.random.nextInt(5)) {
                case 0 -> workload.closeAndReopen();
                case 1 -> {
                    workload.workUntilADiskFails(false);
                    workload.crash(true);
                }
                case 2 -> {
                    workload.workUntilADiskFails(true);
                    workload.crash(workload.random.nextBoolean());
                }
                default -> workload.crash(workload.random.nextInt(3) > 0);
            }
        }
        workload.closeAndReopen();
    }

    /** Else it lacks what the one before had, and only other replicas could mend that. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLogThatIsMadeAnewIsNotMeasuredByTheOneBefore(boolean deleted) throws IOException {
        LogFixture fixture = new LogFixture();
        fixture.hasPeers = true;
        fixture.open();
        fixture.fill(20, 20);
        fixture.await(fixture.directory.journal().save(LogFixture.ID.group(), new HardState(1, 1), fixture.tasks.loop));
        fixture.await(fixture.log.close());
        if (deleted) {
            fixture.directory.logs().delete(LogFixture.ID);
        } else {
            fixture.directory.logs().setAside(LogFixture.ID, "");
        }
        OpenResult anew =
                fixture.directory.logs().open(LogFixture.ID, new byte[] {42}, fixture.config, 0, Losses.FETCHED);
        assertThat(anew).isInstanceOf(OpenResult.Opened.class);
        fixture.kill();
        fixture.disk.powerLoss(Seeds.nothingKept());
        assertThat(fixture.open().lastIndex()).isZero();
        fixture.close();
    }

    /** Another directory on the same disk, for a log to move to. */
    private static LogDirectory openOther(LogFixture fixture) throws IOException {
        MetaProperties identity = new MetaProperties("cluster", 1, new UUID(5, 6));
        return LogDirectory.open(fixture.disk, Path.of("/other"), identity, fixture.tasks.background);
    }

    @Test
    void aLogThatMovesIsNotMeasuredByOneThatWasThereBefore() throws IOException {
        LogFixture fixture = new LogFixture();
        fixture.open();
        fixture.fill(20, 20);
        LogDirectory to = openOther(fixture);
        to.journal().markCommitted(LogFixture.ID.group(), 1000);
        LogMove move = new LogMove(LogFixture.ID, fixture.directory, to);
        move.begin();
        fixture.await(fixture.log.close());
        move.finish(new SettledParts(fixture.log).all());
        fixture.await(move.adopt(fixture.tasks.loop));
        move.commit();
        assertThat(to.logs().open(LogFixture.ID, new byte[] {42}, fixture.config, 0, Losses.FETCHED))
                .isInstanceOf(OpenResult.Opened.class);
        to.abandon();
        fixture.kill();
    }

    /** Compaction may put another file in a segment's place while the log closes, which its parts do not tell. */
    @Test
    void whatHasTakenASegmentsPlaceAtTheLastMomentMovesInsteadOfIt() throws IOException {
        LogFixture fixture = new LogFixture();
        fixture.open();
        fixture.fill(20, 20);
        LogDirectory to = openOther(fixture);
        LogMove move = new LogMove(LogFixture.ID, fixture.directory, to);
        move.begin();
        SettledParts parts = new SettledParts(fixture.log);
        assertThat(move.copy(parts.all())).isPositive();
        fixture.await(fixture.log.close());
        byte[] smaller = {1, 2, 3};
        SmallFiles.replace(fixture.disk, SegmentFiles.log(fixture.path(), 0), ByteBuffer.wrap(smaller));
        move.finish(parts.all());
        fixture.await(move.adopt(fixture.tasks.loop));
        move.commit();
        Path moved = SegmentFiles.log(to.path().resolve(LogFixture.ID.directoryName()), 0);
        assertThat(SmallFiles.read(fixture.disk, moved)).isEqualTo(smaller);
        to.abandon();
        fixture.kill();
    }

    /** It may be back soon, with all that it had. */
    @Test
    void noLogMovesFromADiskThatIsAway() throws IOException {
        LogFixture fixture = new LogFixture();
        fixture.open();
        fixture.fill(20, 20);
        LogDirectory to = openOther(fixture);
        LogMove move = new LogMove(LogFixture.ID, fixture.directory, to);
        move.begin();
        fixture.await(fixture.log.close());
        fixture.disk.spoil(SegmentFiles.log(fixture.path(), 0), 0);
        fixture.disk.setFaults((operation, path) -> {
            if (path.startsWith(LogFixture.ROOT) && operation.isChange()) {
                throw new IOException("away");
            }
        });
        assertThatThrownBy(() -> move.finish(new SettledParts(fixture.log).all()))
                .hasMessage("away");
        assertThat(fixture.directory.failure()).isNotNull();
        to.abandon();
        fixture.kill();
    }
}

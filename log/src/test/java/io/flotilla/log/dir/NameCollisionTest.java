package io.flotilla.log.dir;

import static io.flotilla.log.LogFixture.ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.log.LogFixture;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.Losses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log stays whole whatever happens to another topic whose path leads to the same directory. */
class NameCollisionTest {
    private static final LogId TWIN = new LogId("Topic", new UUID(9, 9), 0);

    private final LogFixture fixture = new LogFixture();

    @BeforeEach
    void fill() throws IOException {
        fixture.disk.ignoreCase();
        fixture.open();
        fixture.fill(10, 10);
    }

    @AfterEach
    void close() {
        fixture.kill();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Topic", "topic"})
    void anotherTopicNeitherDeletesItNorSetsItAside(String name) throws IOException {
        LogId other = new LogId(name, TWIN.topicId(), 0);
        fixture.await(fixture.log.close());

        fixture.directory.logs().delete(other);
        assertThatThrownBy(() -> fixture.directory.logs().setAside(other, "a test"))
                .hasMessageContaining("another topic");

        assertWhole();
    }

    @Test
    void anotherSpellingDoesNotAdoptALogThatLostItsOwnersName() throws IOException {
        fixture.closeAndReopen();
        fixture.disk.delete(fixture.path().resolve(PartitionMetadata.FILE));

        assertThatThrownBy(() -> openTwin(fixture.directory)).hasMessageContaining("Topic-0 collides with topic-0");
        fixture.directory.logs().delete(TWIN);

        PartitionMetadata.restore(fixture.disk, fixture.path(), ID);
        assertWhole();
    }

    @Test
    void aMoveReservesTheNameAndIsRefusedWhereItIsTaken() throws IOException {
        LogDirectory second =
                LogDirectory.open(fixture.disk, Path.of("/second"), LogFixture.IDENTITY, fixture.tasks.background);
        LogMove move = new LogMove(ID, fixture.directory, second);

        move.begin();
        assertThatThrownBy(() -> openTwin(second)).hasMessageContaining("collides");
        move.cancel();
        assertThat(openTwin(second)).isInstanceOf(OpenResult.Opened.class);
        assertThatThrownBy(move::begin).hasMessageContaining("collides");

        assertThat(second.failure()).isNull();
        assertWhole();
    }

    private OpenResult openTwin(LogDirectory directory) throws IOException {
        return directory.logs().open(TWIN, new byte[] {42}, fixture.config, fixture.now, Losses.ACCEPTED);
    }

    private void assertWhole() throws IOException {
        assertThat(fixture.directory.failure()).isNull();
        fixture.tasks.runAll();
        fixture.kill();
        assertThat(fixture.open().lastIndex()).isEqualTo(11);
    }
}

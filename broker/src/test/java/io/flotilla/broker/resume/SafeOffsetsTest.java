package io.flotilla.broker.resume;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.SavedOffsets.Offset;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SafeOffsetsTest {
    private static final UUID INPUT = new UUID(1, 1);
    private static final PartitionId OUTPUT = new PartitionId(new UUID(2, 2), 0);

    private final SafeOffsets offsets = new SafeOffsets(List.of());

    private long resumeAt(long committed, long savedOutput, long output) {
        Offset saved = offsets.advance(
                        List.of(new Offset("app", INPUT, 0, committed, "", 0, "")),
                        new UnsavedRecords(Map.of(OUTPUT, new UnsavedRecords.Range(savedOutput, output))))
                .get(0);
        assertThat(saved.offset()).isEqualTo(committed);
        return saved.offset() - saved.rewind();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 20})
    void offsetsFollowASteadilyLaggingOutputAndNeverPassIt(int lag) {
        for (long done = 1; done < 100; done++) {
            long saved = Math.max(0, done - lag);
            assertThat(resumeAt(done, saved, done)).isBetween(saved - lag, saved);
        }
    }

    @Test
    void aLaterAnswerBoundsAnUnknownEnd() {
        assertThat(resumeAt(5, 0, Long.MAX_VALUE)).isZero();
        assertThat(resumeAt(6, 40, 50)).isZero();
        assertThat(resumeAt(7, 50, 60)).isEqualTo(6);
    }

    @Test
    void aGroupThatMovesBackResumesThere() {
        assertThat(resumeAt(9, 9, 9)).isEqualTo(9);
        assertThat(resumeAt(2, 9, 10)).isEqualTo(2);
        assertThat(resumeAt(8, 9, 16)).isEqualTo(2);
    }
}

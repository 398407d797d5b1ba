package io.flotilla.broker.objectstore.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.flotilla.broker.objectstore.backup.OffsetFolders.Folder;
import io.flotilla.wire.message.RestoreTopicResponse.Offset;
import io.flotilla.wire.message.RestoreTopicResponse.Partition;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.SavedTopic;
import io.flotilla.wire.message.StartRuns;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The topic returns with three partitions, whose logs hold 0 to 9, 2 to 9 and 0 to 5. */
@NullMarked
final class RestoredStartsTest {
    private static final UUID ID = new UUID(1, 2);
    private static final List<Partition> LOGS = List.of(log(0, 9), log(2, 9), log(0, 5));

    @Test
    void startsLieWithinTheRestoredLogs() {
        StartRuns saved = StartRuns.from(1).moved(3, (partition, offset) -> partition == 2 ? 7 : offset);

        assertThat(restore(saved, false, List.of()).entries(true, group -> true))
                .first()
                .extracting(RestoredStartsTest::starts)
                .isEqualTo(Map.of(1, 2L, 2, 5L));
    }

    @Test
    void equalStartsAreSpelledOutForTheFirstGroupThatGetsThem() {
        assertThat(restore(StartRuns.from(1), false, List.of()).entries(true, group -> !group.equals("a")))
                .map(Offset::group, entry -> entry.starts().isEmpty(), Offset::startsOf)
                .containsExactly(tuple("b", false, null), tuple("c", true, "b"));
    }

    @Test
    void aGroupWithAnOffsetInEachOfThosePartitionsNeedsNone() {
        List<Offset> offsets = List.of(offset("a", 1), offset("a", 2), offset("b", 1));

        assertThat(restore(StartRuns.from(1), false, offsets).entries(true, group -> true))
                .map(Offset::group, Offset::partition)
                .containsExactly(tuple("b", 2), tuple("c", 1));
    }

    @Test
    void shareGroupsComeOnlyOnRequest() {
        RestoredStarts starts = restore(StartRuns.from(0), true, List.of());

        assertThat(starts.entries(false, group -> true)).isEmpty();
        assertThat(starts.entries(true, group -> true)).hasSize(3).allMatch(Offset::shared);
    }

    @Test
    void withoutSavedStartsGroupsStartInThePartitionsThatWereAddedAfterTheCut() {
        SavedCut.Partition listed = new SavedCut.Partition(0, 9, 9, 1, false);
        SavedCut saved = SavedCut.builder()
                .topics(List.of(new SavedCut.Topic(ID, true, List.of(listed, listed))))
                .build();
        TopicCut cut = TopicCut.of(saved, ID, SavedTopic.builder().build());

        // The group had no position in partition 1, which the cut lists, so it gets none there.
        assertThat(new RestoredStarts(List.of(), ID, cut, LOGS, List.of(offset("a", 0))).entries(true, group -> true))
                .map(RestoredStartsTest::starts)
                .containsExactly(Map.of(2, 0L));
    }

    private static RestoredStarts restore(StartRuns runs, boolean shared, List<Offset> offsets) {
        SavedOffsets saved = SavedOffsets.builder()
                .starts(List.of(
                        new SavedOffsets.Start(ID, runs.packed(), shared, List.of("c", "a", "b")),
                        new SavedOffsets.Start(new UUID(3, 4), runs.packed(), shared, List.of("of-another-topic"))))
                .build();
        return new RestoredStarts(List.of(new Folder("folder/", false, saved, null)), ID, TopicCut.NONE, LOGS, offsets);
    }

    private static Map<Integer, Long> starts(Offset entry) {
        return new StartRuns(entry.starts()).expand(LOGS.size());
    }

    private static Offset offset(String group, int partition) {
        return Offset.builder().group(group).partition(partition).offset(4).build();
    }

    private static Partition log(long start, long end) {
        return Partition.builder().startOffset(start).endOffset(end).build();
    }
}

package io.flotilla.broker.objectstore.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.OffsetFolders.Folder;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.SavedTopic;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class TopicCutTest {
    private static final UUID ID = new UUID(1, 2);
    private static final List<Integer> PARTITIONS = List.of(-1, 0, 1);
    private static final List<RestoreTopicResponse.Partition> ONE_PARTITION =
            List.of(RestoreTopicResponse.Partition.builder().endOffset(9).build());

    @Test
    void aCutGivesOffsetsOnlyToRestoredPartitions() {
        SavedCut cut = SavedCut.builder()
                .offsets(PARTITIONS.stream()
                        .map(partition -> new SavedCut.Offset("g", ID, partition, 4, "", false))
                        .toList())
                .build();

        assertThat(TopicCut.of(cut, ID, SavedTopic.builder().build()).rewind(List.of(), false, ONE_PARTITION))
                .map(SavedOffsets.Offset::partition)
                .containsExactly(0);
    }

    @Test
    void savedOffsetsCountOnlyInRestoredPartitions() {
        SavedOffsets saved = SavedOffsets.builder()
                .offsets(PARTITIONS.stream()
                        .map(partition -> new SavedOffsets.Offset("g", ID, partition, 4, "", 0, ""))
                        .toList())
                .build();

        assertThat(TopicCut.newest(List.of(new Folder("folder/", false, saved, null)), ID, 1))
                .map(SavedOffsets.Offset::partition)
                .containsExactly(0);
    }
}

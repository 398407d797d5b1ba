package io.flotilla.broker.objectstore.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.resume.SafeOffsets;
import io.flotilla.broker.resume.SafeProgress;
import io.flotilla.broker.resume.UnsavedRecords;
import io.flotilla.wire.message.SavedOffsets.Offset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class GroupProgressTest {
    private static final UUID TOPIC = new UUID(1, 2);

    @Test
    void packedGroupsGetTheRewindsOfSingleOffsets() {
        for (long seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            List<Offset> inherited = List.of(new Offset("g", TOPIC, 0, 20, "at 20", 5, "at 15"));
            SafeOffsets single = new SafeOffsets(inherited);
            var packed = new SafeProgress<>(GroupProgress.rewound(inherited), GroupProgress.NOTHING);
            long savedTo = 0;
            for (int round = 1; round < 12; round++) {
                List<Offset> committed = IntStream.range(0, 1 + round / 3)
                        .mapToObj(partition -> {
                            int offset = 1 + random.nextInt(40);
                            return new Offset("g", TOPIC, partition, offset, "at " + offset, 0, "");
                        })
                        .toList();
                savedTo = random.nextLong(savedTo, round + 1);
                var unsaved =
                        new UnsavedRecords(Map.of(new PartitionId(TOPIC, 0), new UnsavedRecords.Range(savedTo, round)));

                Map<String, GroupProgress> newest = GroupProgress.rewound(committed);
                List<Offset> saved = new ArrayList<>();
                newest.get("g")
                        .addTo(saved, "g", packed.advance(newest, unsaved).get("g"));

                assertThat(saved).as("seed %d", seed).isEqualTo(single.advance(committed, unsaved));
            }
        }
    }

    @Test
    void anOffsetTakesAFewBytes() {
        List<Offset> offsets = IntStream.range(0, 1_000)
                .mapToObj(partition -> new Offset("g", TOPIC, partition, 100_000_000, "", 0, ""))
                .toList();

        assertThat(GroupProgress.rewound(offsets).get("g").offsets().bytes()).hasSizeLessThan(7_100);
    }
}

package io.flotilla.broker.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.balance.plan.DirectoryLoad;
import io.flotilla.broker.balance.plan.PartitionLoad;
import io.flotilla.broker.config.properties.LeaderPreference;
import io.flotilla.broker.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DirectoryTallyTest {
    @Test
    void countsWhatMovesInProgressStillAddAndFree() {
        // Partition 0 catches up, 1 moves to /b, 2 leaves the broker, and 3 has not arrived yet.
        var a = new DirectoryTally(new Usage.Directory(
                "/a", 1, 1_000, 700, Map.of(name(0), 40L, name(1), 100L, name(2), 100L), Map.of(), true));
        var b = new DirectoryTally(new Usage.Directory("/b", 2, 1_000, 970, Map.of(), Map.of(name(1), 30L), true));

        for (int index : List.of(0, 1, 3)) {
            var partition = new PartitionLoad(
                    id(index), List.of(1), 1, List.of(1), false, false, 100, 0, LeaderPreference.NONE, false);
            DirectoryTally.count(List.of(a, b), name(index), partition);
        }

        assertThat(a.load(5, false)).isEqualTo(new DirectoryLoad("/a", 1_000, 305, 60 + 100, 200, Set.of(id(0)), true));
        assertThat(b.load(5, false)).isEqualTo(new DirectoryLoad("/b", 1_000, 35, 70 + 100, 0, Set.of(), true));
    }

    private static Usage.Name name(int index) {
        return new Usage.Name("t", index);
    }

    private static PartitionId id(int index) {
        return new PartitionId(new UUID(1, 1), index);
    }
}

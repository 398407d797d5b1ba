package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.objectstore.backup.OffsetFolders.Folder;
import io.flotilla.wire.message.RestoreTopicResponse.Offset;
import io.flotilla.wire.message.RestoreTopicResponse.Partition;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.StartRuns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Where groups start in the partitions of a restored topic in which they get no offset. For one thread. */
@NullMarked
final class RestoredStarts {
    private record Start(StartRuns runs, boolean shared) {}

    private final List<Partition> partitions;
    private final SortedMap<String, Start> byGroup = new TreeMap<>();

    /** By group. */
    private final Map<String, Set<Integer>> withOffset = new HashMap<>();

    /** @param offsets those that the groups get */
    RestoredStarts(List<Folder> folders, UUID topicId, TopicCut cut, List<Partition> partitions, List<Offset> offsets) {
        this.partitions = partitions;
        for (Folder folder : folders) {
            for (SavedOffsets.Start saved : folder.saved().starts()) {
                if (saved.topicId().equals(topicId)) {
                    Start start = new Start(withinLogs(new StartRuns(saved.runs())), saved.shared());
                    saved.groups().forEach(group -> byGroup.put(group, start));
                }
            }
        }
        // Release 0.9.0 saved no starts, but its cut shows which partitions came later. A topic that it does not list
        // is newer.
        StartRuns added = cut.partitions().isEmpty()
                ? StartRuns.NONE
                : withinLogs(StartRuns.from(cut.partitions().size()));
        for (Offset offset : offsets) {
            withOffset.computeIfAbsent(offset.group(), group -> new HashSet<>()).add(offset.partition());
            byGroup.putIfAbsent(offset.group(), new Start(added, offset.shared()));
        }
    }

    /** Outside its log, a start would leave a consumer to its reset policy, which may skip all records. */
    private StartRuns withinLogs(StartRuns runs) {
        return runs.moved(partitions.size(), (number, offset) -> {
            Partition log = partitions.get(number);
            return Math.max(log.startOffset(), Math.min(offset, log.endOffset()));
        });
    }

    /** Whether a group has neither an offset nor a start in a partition. */
    boolean leavesToResetPolicy(String group, int partition) {
        Start start = byGroup.get(group);
        return !withOffset.getOrDefault(group, Set.of()).contains(partition)
                && (start == null || start.runs().at(partition).isEmpty());
    }

    /** Returns one entry for each wanted group that needs a start, in the order of their ids. Equal starts are spelled out only once. */
    List<Offset> entries(boolean withShareGroups, Predicate<String> isWanted) {
        List<Offset> entries = new ArrayList<>();
        Map<StartRuns, String> firstUsers = new HashMap<>();
        byGroup.forEach((group, start) -> {
            Set<Integer> covered = withOffset.getOrDefault(group, Set.of());
            IntStream.range(0, partitions.size())
                    .filter(number -> start.runs().at(number).isPresent() && !covered.contains(number))
                    .limit(1)
                    .filter(number -> (withShareGroups || !start.shared()) && isWanted.test(group))
                    .forEach(number -> {
                        String first = firstUsers.putIfAbsent(start.runs(), group);
                        entries.add(Offset.builder()
                                .group(group)
                                .partition(number)
                                .offset(start.runs().at(number).orElseThrow())
                                .shared(start.shared())
                                .starts(first == null ? start.runs().packed() : List.of())
                                .startsOf(first)
                                .build());
                    });
        });
        return entries;
    }
}

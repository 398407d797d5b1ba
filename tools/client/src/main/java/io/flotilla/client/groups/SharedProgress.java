package io.flotilla.client.groups;

import io.flotilla.client.groups.Group.Progress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps equal progress once. Stopped groups all have the same start in each partition that was added, and a broker's memory does not bound
 * their product. For one thread.
 */
@NullMarked
final class SharedProgress {
    /** The keys have no age, which grows from one answer to the next. */
    private final Map<Progress, Progress> partitions = new HashMap<>();

    private final Map<List<Progress>, List<Progress>> lists = new HashMap<>();

    /** Returns the group with the progress that earlier ones have too. Its ages may then be a little too low. */
    Group share(Group group) {
        List<Progress> shared = group.partitions().stream()
                .map(each -> partitions.computeIfAbsent(withoutAge(each), key -> each.ageMs() == null ? key : each))
                .toList();
        return new Group(
                group.id(),
                group.type(),
                group.state(),
                group.protocol(),
                group.members(),
                lists.computeIfAbsent(shared, first -> first));
    }

    private static Progress withoutAge(Progress progress) {
        return new Progress(
                progress.partition(),
                progress.offset(),
                progress.firstUnread(),
                progress.start(),
                progress.stable(),
                progress.end(),
                progress.lag(),
                null,
                progress.members());
    }
}

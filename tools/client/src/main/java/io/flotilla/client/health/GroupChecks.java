package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.health.Finding.Kind;
import io.flotilla.wire.message.DescribeExpiredResponse.Loss;
import io.flotilla.wire.text.Amounts;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The findings about groups that have lost records. */
@NullMarked
final class GroupChecks {
    private static final int MAX_NAMED = 10;

    private GroupChecks() {}

    /** One finding for each group and topic, and one for all the rest. Those with the most left to save come first. */
    static Stream<Finding> lostRecords(ClusterState cluster) {
        List<Loss> losses = cluster.groupLosses().stream()
                .collect(
                        Collectors.toMap(loss -> List.of(loss.groupId(), loss.topic()), loss -> loss, GroupChecks::sum))
                .values()
                .stream()
                .sorted(Comparator.comparingLong(Loss::willSkip)
                        .reversed()
                        .thenComparing(Loss::groupId)
                        .thenComparing(Loss::topic))
                .toList();
        Stream<String> rest =
                losses.size() > MAX_NAMED ? Stream.of("Further groups have lost records too") : Stream.empty();
        return Stream.concat(losses.stream().limit(MAX_NAMED).map(GroupChecks::message), rest)
                .map(message -> new Finding(Kind.GROUP_LOST_RECORDS, message));
    }

    private static Loss sum(Loss a, Loss b) {
        return new Loss(
                a.groupId(),
                a.topic(),
                a.expired() + b.expired(),
                a.deleted() + b.deleted(),
                a.willSkip() + b.willSkip());
    }

    /** The leaders' counts and the offsets may show the same records. */
    private static String message(Loss loss) {
        return "Group %s lost up to %s of topic %s, which expired or were trimmed unread%s"
                .formatted(
                        loss.groupId(),
                        Amounts.count(Math.max(loss.expired(), loss.deleted()), "record"),
                        loss.topic(),
                        loss.willSkip() == 0
                                ? ""
                                : ", and by default will skip " + Amounts.count(loss.willSkip(), "kept record"));
    }
}

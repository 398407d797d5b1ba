package io.flotilla.client.explain.group;

import static io.flotilla.client.explain.group.CauseBuilder.records;
import static java.util.Objects.requireNonNull;

import io.flotilla.client.ClientException;
import io.flotilla.client.backup.ClusterBackup;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.explain.group.GroupExplanation.Cause;
import io.flotilla.client.explain.group.GroupExplanation.Kind;
import io.flotilla.client.groups.ExpiredUnread;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.Group.Progress;
import io.flotilla.client.groups.GroupType;
import io.flotilla.wire.message.DescribeBackupResponse.Deletion;
import io.flotilla.wire.text.Amounts;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says which records a group has lost, which it will skip, and how to get each back. An offset before the log start shows a loss, also after
 * a restart. Once the group has moved on, only the leaders' counts show it. Immutable.
 *
 * @param expired the leaders' counts
 * @param undoable the deletions that the object store can still undo; null if unknown
 */
public record Losses(List<ExpiredUnread> expired, @Nullable List<Deletion> undoable) {
    /** Knows only what the group's offsets show, and so costs no request. */
    public static final Losses FROM_OFFSETS = new Losses(List.of(), null);

    /** Asks the brokers for their counts, and about the object store only if the group has lost records. */
    public static Losses read(KafkaClient client, Group group) {
        Losses counted = new Losses(ExpiredUnread.of(client, group.id()), null);
        if (counted.topics(group).findAny().isEmpty()) {
            return counted;
        }
        try {
            ClusterBackup backup = ClusterBackup.read(client, false);
            boolean isComplete = !backup.hasStore() || backup.brokerProblems().isEmpty();
            return isComplete ? new Losses(counted.expired, backup.undoable()) : counted;
        } catch (ClientException deniedOrUnavailable) {
            return counted;
        }
    }

    /** Returns a cause for each topic in which the group has lost records. */
    public List<Cause> causes(Group group) {
        return topics(group).map(topic -> cause(group, topic)).toList();
    }

    private Stream<String> topics(Group group) {
        return Stream.concat(
                        overtaken(group).map(progress -> progress.partition().topic()),
                        expired.stream().map(ExpiredUnread::topic))
                .distinct()
                .sorted();
    }

    private static Stream<Progress> overtaken(Group group) {
        return group.partitions().stream().filter(progress -> progress.deletedUnread() > 0);
    }

    private Cause cause(Group group, String topic) {
        List<Progress> passed = overtaken(group)
                .filter(progress -> progress.partition().topic().equals(topic))
                .toList();
        long deleted = passed.stream().mapToLong(Progress::deletedUnread).sum();
        Optional<ExpiredUnread> counted = expired.stream()
                .filter(loss -> loss.topic().equals(topic) && loss.records() > deleted)
                .findFirst();
        boolean resets = group.type() != GroupType.SHARE;
        long kept = passed.stream()
                .mapToLong(progress -> requireNonNull(progress.end()) - requireNonNull(progress.start()))
                .sum();
        CauseBuilder cause = new CauseBuilder(Kind.RECORDS_LOST)
                .detail("topic", topic)
                .detail("deleted", counted.map(ExpiredUnread::records).orElse(deleted))
                .detail("willSkip", resets ? kept : 0L);
        if (!passed.isEmpty()) {
            cause.say("Up to %s of %s expired or were trimmed before the group read them: %s."
                    .formatted(records(deleted), topic, offsets(passed)));
        }
        counted.ifPresent(loss -> cause.say(loss.note()));
        if (!resets) {
            cause.say("A share group continues at the first kept record.");
        } else if (passed.isEmpty()) {
            cause.say("Unless its consumers have auto.offset.reset=earliest, they then skipped the kept records too.")
                    .step("Read all again", "group seek", group.id(), seekOptions(group, topic, ""));
        } else {
            String numbers = passed.stream()
                    .map(progress -> String.valueOf(progress.partition().partition()))
                    .collect(Collectors.joining(","));
            cause.say(
                            "Unless you seek it first, or its consumers have auto.offset.reset=earliest, it will jump to the end and skip "
                                    + (kept == 0
                                            ? "what arrives until then."
                                            : records(kept) + " that the topic still has."))
                    .step(
                            "Skip no more",
                            "group seek",
                            group.id(),
                            seekOptions(group, topic, " --partition " + numbers));
        }
        return withRescue(cause, topic).build();
    }

    private static String offsets(List<Progress> passed) {
        Progress first = passed.getFirst();
        return "offsets %d to %d of %s%s"
                .formatted(
                        first.offset(),
                        requireNonNull(first.start()) - 1,
                        first.partition(),
                        passed.size() == 1
                                ? ""
                                : ", and others in " + Amounts.count(passed.size() - 1, "more partition"));
    }

    private static String seekOptions(Group group, String topic, String partitions) {
        return (topic.startsWith("-") ? "--topic=" : "--topic ") + topic + partitions + " --to-start"
                + (group.members().isEmpty() ? "" : " --live");
    }

    private CauseBuilder withRescue(CauseBuilder cause, String topic) {
        if (undoable == null) {
            return cause.say("The object store may still have the deleted records.")
                    .step("See what it has", "backup", "status");
        }
        Optional<Instant> until = undoable.stream()
                .filter(deletion -> deletion.topic().equals(topic))
                .map(deletion -> Instant.ofEpochMilli(deletion.untilMs()).truncatedTo(ChronoUnit.SECONDS))
                .min(Instant::compareTo);
        if (until.isEmpty()) {
            return cause.say("No object store has the deleted records, so only their producer can send them again.");
        }
        return cause.say("The object store keeps the topic's recently deleted records, the oldest until " + until.get()
                        + ". A restore puts them into a new topic, at their old offsets.")
                .step("Restore them", "topic restore", topic, "--as=" + topic + "-rescued", "--with-deleted");
    }
}

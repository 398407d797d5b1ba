package io.flotilla.broker.group.consumer;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.GroupContext;
import io.flotilla.broker.group.membership.Change;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.regex.ClientRegex;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupRegularExpressionValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the topics of subscriptions by regular expression up to date. The heartbeat of a subscriber starts the matching, which runs off
 * the event loop and finds only topics that this subscriber may describe.
 */
final class Expressions {
    private static final int MIN_INTERVAL_MS = 1_000;
    private static final int MAX_QUOTED_LENGTH = 256;

    private final ConsumerGroups groups;
    private final GroupContext context;
    private final int refreshIntervalMs;
    private final Map<Key, Scan> scans = new HashMap<>();

    private record Key(String groupId, String regex) {}

    /** The latest matching of an expression. */
    private record Scan(long imageOffset, long startedAt, boolean running) {}

    Expressions(ConsumerGroups groups, GroupContext context, int refreshIntervalMs) {
        this.groups = groups;
        this.context = context;
        this.refreshIntervalMs = refreshIntervalMs;
    }

    /** Starts matching the expression if its topics are unknown or may have changed. */
    void refresh(Change<ConsumerState, ConsumerMember, PartitionId> change, String regex, Caller caller) {
        Key key = new Key(change.group().id(), regex);
        MetadataImage image = context.metadata().get();
        long now = context.clock().millis();
        Scan last = scans.get(key);
        if (last != null) {
            long dueAfterMs = last.imageOffset == image.offset() ? refreshIntervalMs : MIN_INTERVAL_MS;
            if (last.running || Math.abs(now - last.startedAt) < dueAfterMs) {
                return;
            }
        }
        ClientRegex pattern = compile(regex);
        change.onFinish(() -> {
            scans.put(key, new Scan(image.offset(), now, true));
            context.background().execute(() -> {
                List<String> topics = image.topics().stream()
                        .map(TopicInfo::name)
                        .filter(name ->
                                pattern.matches(name) && caller.mayDescribe().test(name))
                        .toList();
                context.timers()
                        .execute(() ->
                                matched(key, new ConsumerGroupRegularExpressionValue(topics, image.offset(), now)));
            });
        });
    }

    /** Removes the expressions that no member subscribes to any more. */
    void dropUnused(Change<ConsumerState, ConsumerMember, PartitionId> change) {
        Roster<ConsumerState, ConsumerMember, PartitionId> group = change.group();
        for (String regex : group.state().matches().keySet()) {
            if (!isUsed(group, regex)) {
                change.put(ConsumerFormat.REGEX, regex, null);
                change.onFinish(() -> scans.remove(new Key(group.id(), regex)));
            }
        }
    }

    private Outcome<?> matched(Key key, ConsumerGroupRegularExpressionValue result) {
        if (!groups.contains(key.groupId) || !isUsed(groups.group(key.groupId), key.regex)) {
            scans.remove(key);
            return Outcome.read(false);
        }
        scans.put(key, new Scan(result.version(), result.timestamp(), false));
        Change<ConsumerState, ConsumerMember, PartitionId> change = groups.open(key.groupId, false);
        if (!ConsumerMember.sorted(result.topics())
                .equals(change.group().state().matches().get(key.regex))) {
            change.put(ConsumerFormat.REGEX, key.regex, result);
            change.requireAssignment();
            groups.advance(change);
        }
        return change.finish(true);
    }

    private static ClientRegex compile(String regex) {
        try {
            return ClientRegex.compile(regex);
        } catch (IllegalArgumentException e) {
            String shown = regex.length() > MAX_QUOTED_LENGTH ? regex.substring(0, MAX_QUOTED_LENGTH) + "..." : regex;
            throw new CoordinatorException(
                    ErrorCode.INVALID_REGULAR_EXPRESSION,
                    "SubscribedTopicRegex `" + shown + "` " + e.getMessage() + ".");
        }
    }

    private static boolean isUsed(Roster<ConsumerState, ConsumerMember, PartitionId> group, String regex) {
        return group.members().values().stream()
                .anyMatch(member -> member.regex().equals(regex));
    }
}

package io.flotilla.broker.group.consumer;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.group.GroupContext;
import io.flotilla.broker.group.membership.Change;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.membership.Trait;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.ConsumerGroupRegularExpressionValue;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the topics of subscriptions by regular expression up to date. The heartbeat of a subscriber starts the matching, which runs off
 * the event loop and finds only topics that this subscriber may describe.
 */
final class Expressions {
    private static final Logger LOG = LoggerFactory.getLogger(Expressions.class);
    private static final int MIN_INTERVAL_MS = 1_000;

    private final ConsumerGroups groups;
    private final GroupContext context;
    private final int refreshIntervalMs;
    private final Map<Key, Scan> scans = new HashMap<>();
    private final LogThrottle logThrottle;

    /** The matchings that have not ended. */
    private final Map<Key, CompletableFuture<?>> searches = new LinkedHashMap<>();

    private record Key(String groupId, String regex) {}

    /** The latest finished matching of an expression. */
    private record Scan(long imageOffset, long startedAt) {}

    Expressions(ConsumerGroups groups, GroupContext context, int refreshIntervalMs) {
        this.groups = groups;
        this.context = context;
        this.refreshIntervalMs = refreshIntervalMs;
        this.logThrottle = new LogThrottle(context.clock());
    }

    /** Starts matching the expression if its topics are unknown or may have changed. */
    void refresh(Change<ConsumerState, ConsumerMember, PartitionId> change, String regex, Caller caller) {
        Key key = new Key(change.group().id(), regex);
        if (searches.containsKey(key)) {
            return;
        }
        MetadataImage image = context.metadata().get();
        long now = context.clock().millis();
        Scan last = scans.get(key);
        if (last != null) {
            long dueAfterMs = last.imageOffset == image.offset() ? refreshIntervalMs : MIN_INTERVAL_MS;
            if (Math.abs(now - last.startedAt) < dueAfterMs) {
                return;
            }
        }
        change.onFinish(() -> {
            Iterator<String> names = image.topics().stream()
                    .map(TopicInfo::name)
                    .filter(name -> !TopicKind.of(name).followsSource())
                    .iterator();
            CompletableFuture<List<String>> search = caller.regexes().filter(regex, names, caller.mayDescribe());
            Scan scan = new Scan(image.offset(), now);
            searches.put(key, search);
            var _ = search.whenComplete(
                    (topics, failure) -> context.timers().execute(() -> ended(key, scan, topics, failure)));
        });
    }

    /** Removes the expressions that no member subscribes to any more. */
    void dropUnused(Change<ConsumerState, ConsumerMember, PartitionId> change) {
        Roster<ConsumerState, ConsumerMember, PartitionId> group = change.group();
        searches.forEach((key, search) -> {
            if (key.groupId.equals(group.id()) && !isUsed(group, key.regex)) {
                change.onFinish(() -> search.cancel(false));
            }
        });
        for (String regex : group.state().matches().keySet()) {
            if (!isUsed(group, regex)) {
                change.put(ConsumerFormat.REGEX, regex, null);
                change.onFinish(() -> scans.remove(new Key(group.id(), regex)));
            }
        }
    }

    /** After a failure, the next heartbeat starts the matching again. */
    private Outcome<?> ended(Key key, Scan scan, @Nullable List<String> topics, @Nullable Throwable failure) {
        searches.remove(key);
        if (failure != null && !(failure instanceof CancellationException)) {
            logThrottle.log(
                    LOG.atWarn(), "group {}: cannot match a regular expression: {}", key.groupId, failure.toString());
        }
        if (topics == null || !groups.contains(key.groupId) || !isUsed(groups.group(key.groupId), key.regex)) {
            scans.remove(key);
            return Outcome.read(false);
        }
        var result = new ConsumerGroupRegularExpressionValue(topics, scan.imageOffset, scan.startedAt);
        Change<ConsumerState, ConsumerMember, PartitionId> change = groups.open(key.groupId, false);
        if (!ConsumerMember.sorted(result.topics())
                .equals(change.group().state().matches().get(key.regex))) {
            change.put(ConsumerFormat.REGEX, key.regex, result);
            change.requireAssignment();
            groups.advance(change);
        }
        change.onFinish(() -> scans.put(key, scan));
        return change.finishIfRoom();
    }

    private static boolean isUsed(Roster<ConsumerState, ConsumerMember, PartitionId> group, String regex) {
        return group.counts(Trait.REGEX).of(regex) > 0;
    }
}

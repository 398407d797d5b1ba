package io.flotilla.broker.api.group;

import io.flotilla.broker.controller.rules.IcebergRules;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.group.streams.topology.Status;
import io.flotilla.broker.metadata.ControllerChannel;
import io.flotilla.broker.metadata.client.TopicCreator;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.audit.AuditEvent;
import io.flotilla.broker.security.audit.AuditLog;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Creates the internal topics of Streams applications with a member's rights. Heartbeats do not wait for the controller: a later one
 * reports a failure. Thread-safe.
 */
@NullMarked
public final class StreamsTopicCreator {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Longer than the usual heartbeat intervals, so that the next heartbeat finds the failure. */
    private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final TopicCreator creator;
    private final Function<RequestContext, ControllerChannel> channels;
    private final AuditLog audit;
    private final Clock clock;
    private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

    /** The latest attempt for a group, with the failure of the latest one that ended. */
    private record Attempt(long startedNanos, Optional<String> failure) {}

    /** {@code channels} gives the channel that charges a member for its topics. */
    public StreamsTopicCreator(
            TopicCreator creator, Function<RequestContext, ControllerChannel> channels, AuditLog audit, Clock clock) {
        this.channels = channels;
        this.creator = creator;
        this.audit = audit;
        this.clock = clock;
    }

    /** Starts to create the topics, unless an attempt has just started. Returns what stands in the way, if that is known. */
    @SuppressWarnings("FutureReturnValueIgnored") // It never fails.
    Optional<String> create(RequestContext context, String groupId, List<CreateTopicsRequest.Topic> topics) {
        List<String> denied = topics.stream()
                .map(CreateTopicsRequest.Topic::name)
                .filter(name -> !context.permissions().checkCreateTopic(name))
                .toList();
        if (!denied.isEmpty()) {
            return Optional.of("Unauthorized to CREATE on topics " + Status.summary(denied) + ".");
        }
        if (!topics.stream().allMatch(topic -> IcebergRules.mayExport(context.permissions(), topic))) {
            return Optional.of("Unauthorized to READ the topics that set iceberg.mode or iceberg.table.");
        }
        long now = clock.nanoTime();
        Attempt last = attempts.get(groupId);
        Optional<String> failure = last == null ? Optional.empty() : last.failure();
        if (last == null || now - last.startedNanos() >= RETRY_NANOS) {
            attempts.values().removeIf(attempt -> now - attempt.startedNanos() >= FORGET_NANOS);
            attempts.put(groupId, new Attempt(now, failure));
            creator.create(topics, channels.apply(context))
                    .thenAccept(results -> ended(context, groupId, now, results));
        }
        return failure;
    }

    private void ended(RequestContext context, String groupId, long startedNanos, Map<String, ErrorCode> results) {
        results.forEach((name, error) -> audit.record(new AuditEvent.Changed(
                context.caller(ApiKey.STREAMS_GROUP_HEARTBEAT),
                Change.ofAutomaticTopic(name, "internal topic of streams group " + groupId, error))));
        List<String> failed = results.entrySet().stream()
                .filter(result -> result.getValue() != ErrorCode.NONE)
                .map(result -> result.getKey() + " (" + result.getValue().message() + ")")
                .toList();
        if (failed.isEmpty()) {
            attempts.remove(groupId);
        } else {
            attempts.put(
                    groupId,
                    new Attempt(startedNanos, Optional.of("Creation failed: " + Status.summary(failed) + ".")));
        }
    }
}

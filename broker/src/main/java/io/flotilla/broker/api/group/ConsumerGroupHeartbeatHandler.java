package io.flotilla.broker.api.group;

import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.consumer.Caller;
import io.flotilla.broker.group.consumer.ConsumerGroups;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.regex.RegexWorkers;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** ConsumerGroupHeartbeat (KIP-848). v1 adds subscriptions by regular expression, and members choose their own id (KIP-1082). */
@NullMarked
public final class ConsumerGroupHeartbeatHandler
        implements Handler<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse> {
    private static final int OWN_MEMBER_ID_SINCE = 1;
    private static final int MAX_QUOTED_LENGTH = 256;

    private final GroupCoordinators coordinators;
    private final MetadataCache metadata;
    private final RandomSource random;
    private final RegexWorkers regexes;

    /** Creates the handler. Regular expressions take one thread of {@code blocking}. */
    public ConsumerGroupHeartbeatHandler(
            GroupCoordinators coordinators, MetadataCache metadata, RandomSource random, Executor blocking) {
        this.coordinators = coordinators;
        this.metadata = metadata;
        this.random = random;
        this.regexes = new RegexWorkers(blocking);
    }

    @Override
    public CompletableFuture<ConsumerGroupHeartbeatResponse> handle(
            RequestContext context, ConsumerGroupHeartbeatRequest request) {
        if (!isEnabled(metadata)) {
            return CompletableFuture.failedFuture(disabled(metadata));
        }
        Permissions permissions = context.permissions();
        for (String topic : Objects.requireNonNullElse(request.subscribedTopicNames(), List.<String>of())) {
            if (!permissions.check(Operation.DESCRIBE, ResourceType.TOPIC, topic)) {
                return CompletableFuture.failedFuture(new ApiException(
                        ErrorCode.TOPIC_AUTHORIZATION_FAILED, "Not authorized to describe topic " + topic + "."));
            }
        }
        boolean needsId = context.apiVersion() < OWN_MEMBER_ID_SINCE
                && request.memberEpoch() == 0
                && request.memberId().isEmpty();
        String memberId = needsId ? random.newUuid().toString() : request.memberId();
        Caller caller = new Caller(
                Objects.requireNonNullElse(context.clientId(), ""),
                "/" + context.clientAddress(),
                context.isFromJavaClient(),
                topic -> permissions.has(Operation.DESCRIBE, ResourceType.TOPIC, topic),
                regexes.client(context.principal().toString(), context.clientAddress()));
        String regex = Objects.requireNonNullElse(request.subscribedTopicRegex(), "");
        if (regex.isEmpty() || request.memberEpoch() < 0) {
            return submit(context, request, memberId, caller);
        }
        return caller.regexes()
                .check(regex)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(refusal(regex, failure)))
                .thenComposeAsync(valid -> submit(context, request, memberId, caller), context.loop());
    }

    private static Throwable refusal(String regex, Throwable failure) {
        if (failure instanceof IllegalArgumentException) {
            String shown = regex.length() > MAX_QUOTED_LENGTH ? regex.substring(0, MAX_QUOTED_LENGTH) + "..." : regex;
            return new ApiException(
                    ErrorCode.INVALID_REGULAR_EXPRESSION,
                    "SubscribedTopicRegex `" + shown + "` " + failure.getMessage() + ".");
        }
        return failure instanceof RejectedExecutionException
                ? new ApiException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, failure.getMessage())
                : failure;
    }

    private CompletableFuture<ConsumerGroupHeartbeatResponse> submit(
            RequestContext context, ConsumerGroupHeartbeatRequest request, String memberId, Caller caller) {
        return GroupCalls.reply(
                coordinators.submit(
                        request.groupId(),
                        machine -> machine.calledBy(request.groupId(), context.principal())
                                .type(ConsumerGroups.class)
                                .heartbeat(request, memberId, caller)),
                Function.identity());
    }

    /** Returns whether the cluster has the consumer group protocol, as far as this broker knows. */
    public static boolean isEnabled(MetadataCache metadata) {
        return metadata.image().features().level(Feature.CONSUMER_GROUPS) >= 1;
    }

    /** Consumers give up on UNSUPPORTED_VERSION, so a broker that has no metadata yet must not send it. */
    static ApiException disabled(MetadataCache metadata) {
        return metadata.image().isEmpty()
                ? new ApiException(ErrorCode.COORDINATOR_NOT_AVAILABLE, "The broker is starting.")
                : new ApiException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "The consumer group protocol needs group.version 1; upgrade that feature or set"
                                + " group.protocol=classic.");
    }

    /** The handler checks the subscribed topics. */
    @Override
    public Access<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse> access() {
        return Access.resource(Operation.READ, ResourceType.GROUP, ConsumerGroupHeartbeatRequest::groupId);
    }
}

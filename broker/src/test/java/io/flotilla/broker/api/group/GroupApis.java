package io.flotilla.broker.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.PromptFuture;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.SystemRandom;
import io.flotilla.broker.group.TestCoordinators;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.UpToDateHandler;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The group APIs of a broker that coordinates all groups. What they are asked and what they answer pass through their encoding. */
final class GroupApis {
    final TestCoordinators bed = new TestCoordinators();
    final TopicInfo topic;
    /** Brings the metadata up to date. */
    Supplier<CompletableFuture<Void>> upToDate = () -> CompletableFuture.completedFuture(null);

    GroupApis() {
        bed.leadTopic(4);
        topic = bed.metadata.addTopic("t", 2);
    }

    /** Topic {@code t} was deleted and made again, which this broker learns when it brings its metadata up to date; tells the new id. */
    UUID makeTopicAgainUnnoticed() {
        UUID again = new UUID(topic.id().getMostSignificantBits(), topic.id().getLeastSignificantBits() + 1);
        upToDate = () -> {
            if (bed.metadata.image().topic(again) == null) {
                bed.metadata.removeTopic("t");
                assertThat(bed.metadata.addTopic("t", 2).id()).isEqualTo(again);
            }
            return CompletableFuture.completedFuture(null);
        };
        return again;
    }

    static Stream<Short> versions(ApiKey api) {
        return Stream.iterate(
                api.lowestVersion(), version -> version <= api.highestVersion(), version -> (short) (version + 1));
    }

    Handler<?, ?> handler(ApiKey api) {
        return switch (api) {
            case JOIN_GROUP -> new JoinGroupHandler(bed.groups);
            case SYNC_GROUP -> new SyncGroupHandler(bed.groups);
            case HEARTBEAT -> new HeartbeatHandler(bed.groups);
            case LEAVE_GROUP -> new LeaveGroupHandler(bed.groups);
            case CONSUMER_GROUP_HEARTBEAT ->
                new ConsumerGroupHeartbeatHandler(bed.groups, bed.metadata, new SystemRandom(), bed.loop);
            case OFFSET_COMMIT -> new OffsetCommitHandler(bed.groups, bed.metadata, bed.leaders, () -> upToDate.get());
            case OFFSET_FETCH ->
                new UpToDateHandler<>(new OffsetFetchHandler(bed.groups, bed.metadata), () -> upToDate.get());
            case OFFSET_DELETE -> new OffsetDeleteHandler(bed.groups, bed.metadata);
            case LIST_GROUPS -> new ListGroupsHandler(bed.groups);
            case DESCRIBE_GROUPS -> new DescribeGroupsHandler(bed.groups);
            case DELETE_GROUPS -> new DeleteGroupsHandler(bed.groups);
            case FIND_COORDINATOR -> new FindCoordinatorHandler(bed.groups, null);
            default -> throw new IllegalArgumentException("no group API: " + api);
        };
    }

    CompletableFuture<ApiMessage> send(ApiKey api, int version, ApiMessage request) {
        short v = (short) version;
        RequestContext context = new RequestContext(bed.loop, v, "me", "127.0.0.1", 1, 0, false);
        @SuppressWarnings("unchecked")
        Handler<ApiMessage, ApiMessage> handler = (Handler<ApiMessage, ApiMessage>) handler(api);
        ApiMessage received = api.readRequest(bytes(request, v), v);
        CompletableFuture<ApiMessage> response = PromptFuture.of(handler.handle(context, received)
                .exceptionally(thrown -> {
                    ApiException known = (ApiException) Futures.cause(thrown);
                    return handler.error(context, received, known.error(), known.getMessage());
                })
                .thenApply(answer -> api.readResponse(bytes(answer, v), v)));
        bed.loop.run();
        return response;
    }

    @SuppressWarnings("unchecked")
    <R extends ApiMessage> R ask(ApiKey api, int version, ApiMessage request) {
        CompletableFuture<ApiMessage> response = send(api, version, request);
        return (R) response.join();
    }

    static ByteBuf bytes(ApiMessage message, short version) {
        ByteBuf out = Unpooled.buffer(message.size(version));
        message.write(out, version);
        return out;
    }

    static OffsetCommitRequest commit(String name, UUID id, int generation, String memberId) {
        return commit(name, id, generation, memberId, 1);
    }

    static OffsetCommitRequest commit(String name, UUID id, int generation, String memberId, Integer... partitions) {
        return OffsetCommitRequest.builder()
                .groupId("g")
                .generationIdOrMemberEpoch(generation)
                .memberId(memberId)
                .topics(List.of(OffsetCommitRequest.Topic.builder()
                        .name(name)
                        .topicId(id)
                        .partitions(Stream.of(partitions)
                                .map(partition -> OffsetCommitRequest.Partition.builder()
                                        .partitionIndex(partition)
                                        .committedOffset(42)
                                        .committedMetadata("note")
                                        .build())
                                .toList())
                        .build()))
                .build();
    }

    static OffsetFetchRequest fetch(int version, String name, UUID id) {
        if (version < 8) {
            return OffsetFetchRequest.builder()
                    .groupId("g")
                    .topics(List.of(new OffsetFetchRequest.Topic(name, List.of(0, 1))))
                    .build();
        }
        return OffsetFetchRequest.builder()
                .groups(List.of(OffsetFetchRequest.Group.builder()
                        .groupId("g")
                        .topics(List.of(new OffsetFetchRequest.GroupTopic(name, id, List.of(0, 1))))
                        .build()))
                .build();
    }
}

package io.flotilla.broker.api.admin;

import io.flotilla.broker.config.PauseSetting;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeGroupPauseResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a pause that would make a group skip records. A pause takes the members' partitions. Where the group has no position, they resume
 * by their reset policy, which by default passes over all that arrived meanwhile. Thread-safe.
 *
 * @param describe asks a group's coordinator, and fails with a {@link CoordinatorException}
 */
@NullMarked
public record PauseGuard(
        Function<String, CompletableFuture<DescribeGroupPauseResponse>> describe, MetadataCache metadata, Clock clock) {
    /** A value that a request sets on a resource. */
    record Setting(
            byte resourceType,
            String resource,
            String name,
            @Nullable String value) {}

    /** Fails with an {@link ApiException} if one of the settings starts such a pause, or the group's coordinator cannot tell. */
    CompletableFuture<?> check(RequestContext context, Stream<Setting> settings) {
        MetadataImage image = metadata.image();
        long nowMs = clock.millis();
        List<String> groups = settings.filter(setting -> setting.resourceType() == ConfigResource.GROUP
                        && PauseSetting.startsPause(setting.name(), setting.value(), nowMs)
                        && !PauseSetting.of(image.groupConfigs(setting.resource()))
                                .appliesAt(nowMs))
                .map(Setting::resource)
                .distinct()
                .toList();
        return groups.isEmpty() || image.topic(TopicNames.CONSUMER_OFFSETS) == null
                ? Futures.done()
                : Futures.gatherInSlices(context.loop(), groups, this::check);
    }

    private CompletableFuture<Boolean> check(String group) {
        return describe.apply(group).handle((status, failure) -> {
            if (failure != null) {
                throw new ApiException(
                        CoordinatorException.errorOf(failure),
                        "The coordinator of group " + group + " did not answer, so a pause could skip records.");
            }
            if (!status.withoutPosition().isEmpty()) {
                throw new ApiException(
                        ErrorCode.POLICY_VIOLATION,
                        "Group %s has no offset in %s, so it would skip the records that arrive during a pause. Use `flotilla group pause`, which sets one first."
                                .formatted(group, status.withoutPosition()));
            }
            return true;
        });
    }
}

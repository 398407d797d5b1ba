package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.AuthorizerConfig;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.internaltopic.BrokerChannel;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.mirror.source.SourceCluster;
import io.flotilla.broker.regex.RegexWorkers;
import io.flotilla.broker.replica.MirrorRules;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.sharestate.ShareCoordinators;
import io.flotilla.broker.sharestate.ShareOffsets;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What the control plane of mirroring needs from its broker. The futures of these methods complete on {@code loop}. */
public record LinkServices(
        BrokerConfig config,
        Environment environment,
        EventLoop loop,
        ClusterView view,
        MetadataLeader controller,
        BrokerChannel brokers,
        GroupCoordinators groups,
        ShareCoordinators queues,
        ShareOffsets shares,
        RegexWorkers expressions,
        MirrorRules rules) {

    MetadataImage image() {
        return view.image();
    }

    SourceCluster source(String link, @Nullable String expectedClusterId) {
        return new SourceCluster(link, expectedClusterId, config, environment, loop);
    }

    <R> CompletableFuture<R> run(Function<ClusterController, Outcome<R>> command) {
        return onLoop(controller.run(command));
    }

    /** Asks a broker of this cluster; empty if it does not answer. */
    <R extends ApiMessage> CompletableFuture<Optional<R>> ask(int brokerId, ApiRequest<R> request) {
        return brokers.<R>call(brokerId, ApiKey.of(request.apiKey()).orElseThrow(), request)
                .handleAsync(
                        (response, failure) ->
                                Optional.ofNullable(request.responseType().cast(response)),
                        loop);
    }

    /** Returns the names that match as a whole. Fails with {@link ApiException} if the expression is malformed or too large. */
    CompletableFuture<List<String>> matching(String link, String regex, Collection<String> names) {
        return expressions
                .client(link, "mirror")
                .filter(regex, List.copyOf(names).iterator(), name -> true)
                .handleAsync(
                        (found, failure) -> {
                            if (failure != null) {
                                throw new ApiException(
                                        ErrorCode.INVALID_REQUEST, "The pattern " + failure.getMessage());
                            }
                            return found;
                        },
                        loop);
    }

    /** Like {@link #matching}, but a built-in dead-letter topic goes with its source, whatever its own name. */
    CompletableFuture<List<String>> matchingTopics(String link, String regex, Collection<String> names) {
        List<String> sources = names.stream().map(TopicKind::ownerOf).distinct().toList();
        return matching(link, regex, sources)
                .thenApply(Set::copyOf)
                .thenApply(matched -> names.stream()
                        .filter(name -> matched.contains(TopicKind.ownerOf(name)))
                        .toList());
    }

    <R> CompletableFuture<R> onLoop(CompletableFuture<R> future) {
        return future.whenCompleteAsync((result, failure) -> {}, loop);
    }

    /** Whether this cluster enforces ACLs for an identity provider's groups. */
    boolean groupsCount() {
        return AuthorizerConfig.readsGroups(config());
    }
}

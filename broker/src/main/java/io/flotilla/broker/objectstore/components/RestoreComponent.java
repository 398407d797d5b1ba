package io.flotilla.broker.objectstore.components;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.AuthorizerConfig;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.cut.CutLeader;
import io.flotilla.broker.cut.CutParticipant;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.api.DescribeRemoteHandler;
import io.flotilla.broker.objectstore.api.FinishRestoreHandler;
import io.flotilla.broker.objectstore.api.ListSavedTopicsHandler;
import io.flotilla.broker.objectstore.api.RescueTopicHandler;
import io.flotilla.broker.objectstore.api.RestoreClusterHandler;
import io.flotilla.broker.objectstore.api.RestoreSchemasHandler;
import io.flotilla.broker.objectstore.api.RestoreTopicHandler;
import io.flotilla.broker.objectstore.api.VerifyRemoteHandler;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.objectstore.cluster.BackupContext;
import io.flotilla.broker.objectstore.cluster.BackupParticipant;
import io.flotilla.broker.objectstore.cluster.GroupOffsets;
import io.flotilla.broker.objectstore.cluster.RestoreCheck;
import io.flotilla.broker.objectstore.cluster.StateBackups;
import io.flotilla.broker.objectstore.restore.CutChoice;
import io.flotilla.broker.objectstore.restore.RecentOffsets;
import io.flotilla.broker.objectstore.restore.RemoteCalls;
import io.flotilla.broker.objectstore.restore.RestoreRights;
import io.flotilla.broker.objectstore.restore.SavedTopicSummary;
import io.flotilla.broker.objectstore.restore.SchemaMerge;
import io.flotilla.broker.objectstore.restore.StoreJob;
import io.flotilla.broker.objectstore.restore.StoreJobs;
import io.flotilla.broker.objectstore.write.TierServices;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.sharestate.ShareCoordinators;
import io.flotilla.wire.message.CheckRestoreRequest;
import io.flotilla.wire.message.CheckRestoreResponse;
import io.flotilla.wire.message.DescribeCutRequest;
import io.flotilla.wire.message.DescribeCutResponse;
import io.flotilla.wire.message.DescribeSavedTopicRequest;
import io.flotilla.wire.message.DescribeSavedTopicResponse;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.TakeCutRequest;
import io.flotilla.wire.message.TakeCutResponse;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Saves the cluster's state to the object store, and answers the commands that restore and verify. Idle without a store. */
@NullMarked
public final class RestoreComponent implements Component {
    /** How long saved offsets stay in memory at least, for the next request of a restore. */
    private static final long KEEP_OFFSETS_MS = 120_000;

    private final BrokerParts parts;
    private final MetadataLeader controller;
    private final RemoteCalls store;
    private final StoreJobs jobs;
    private final @Nullable StateBackups state;
    private final RecentOffsets offsets;
    private final PeriodicTask forgetting;

    public RestoreComponent(
            BrokerParts parts,
            MetadataLeader controller,
            GroupCoordinators groups,
            ShareCoordinators shares,
            CutLeader cutLeader,
            CutParticipant cutSteps,
            TierComponent tier) {
        EventLoop loop = parts.metadataLoop();
        TierServices services = tier.services();
        this.parts = parts;
        this.offsets = new RecentOffsets(parts.rules().restores());
        this.controller = controller;
        this.store = new RemoteCalls(loop, services == null ? null : services.store());
        this.jobs = new StoreJobs(store, parts.environment().scheduler());
        this.forgetting = PeriodicTask.every(loop, KEEP_OFFSETS_MS, offsets::forgetIfIdle);
        if (services == null) {
            this.state = null;
        } else {
            BackupContext context =
                    new BackupContext(loop, services, parts.metadata(), parts::layers, this::leaderTerm, controller);
            GroupOffsets progress = new GroupOffsets(groups, shares);
            BackupParticipant cuts = new BackupParticipant(context, cutSteps, tier::partitions);
            this.state = new StateBackups(context, parts.replicas(), progress, cuts, parts.controller(), cutLeader);
        }
    }

    private OptionalInt leaderTerm() {
        return parts.leadsMetadata() ? OptionalInt.of(parts.metadataReplica().term()) : OptionalInt.empty();
    }

    /** Null on a broker without a store. */
    public @Nullable StateBackups state() {
        return state;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(
                new ListSavedTopicsHandler(jobs, parts.metadata()),
                Handler.of(DescribeSavedTopicRequest.class, Access.checkedByHandler(), this::describeSaved),
                Handler.of(DescribeCutRequest.class, Access.checkedByHandler(), this::describeCut),
                Handler.of(CheckRestoreRequest.class, Access.checkedByHandler(), this::check),
                new FinishRestoreHandler(controller),
                new RestoreTopicHandler(
                        jobs,
                        offsets,
                        controller,
                        parts.metadata(),
                        parts::layers,
                        parts.environment().random()),
                new RescueTopicHandler(
                        jobs,
                        offsets,
                        controller,
                        parts.metadata(),
                        parts::layers,
                        parts.authorizer(),
                        parts.environment()),
                new RestoreClusterHandler(
                        jobs, offsets, controller, parts.metadata(), AuthorizerConfig.readsGroups(parts.config())),
                new RestoreSchemasHandler(
                        store,
                        parts.metadata(),
                        () -> parts.service(SchemaMerge.Factory.class).map(SchemaMerge.Factory::start)),
                new VerifyRemoteHandler(store, parts.metadata(), parts.replicas()),
                new DescribeRemoteHandler(this::storeProblem, parts.metadata(), parts.replicas()));
    }

    /** Answers a step of a backup's cut. Never fails. Any thread. */
    public CompletableFuture<TakeCutResponse> takeCut(TakeCutRequest request) {
        return state != null
                ? state.handle(request)
                : CompletableFuture.completedFuture(TakeCutResponse.builder()
                        .failure("broker " + parts.config().nodeId() + " has no object store")
                        .build());
    }

    private @Nullable String storeProblem() {
        return store.store() == null ? TierComponent.missingStore(parts).orElse(null) : store.problem();
    }

    private CompletableFuture<DescribeSavedTopicResponse> describeSaved(
            RequestContext context, DescribeSavedTopicRequest request) {
        RestoreRights rights = new RestoreRights(context.permissions());
        rights.requireDeletedHere(parts.metadata().image(), request.clusterId(), request.topicId());
        long nowMs = parts.environment().clock().millis();
        return jobs.answer(
                context.principal(),
                request,
                job -> SavedTopicSummary.read(
                        job, rights, offsets, parts.metadata().image(), request, nowMs),
                (code, message, progress) -> DescribeSavedTopicResponse.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .progress(progress)
                        .build());
    }

    private CompletableFuture<DescribeCutResponse> describeCut(RequestContext context, DescribeCutRequest request) {
        CutChoice choice = new CutChoice(
                parts.metadata().image(),
                new RestoreRights(context.permissions()),
                request,
                parts.environment().clock().millis());
        choice.check();
        return jobs.answer(
                context.principal(),
                request,
                job -> job.run(objects -> choice.read(objects, parts.rules().restores())),
                (code, message, progress) -> DescribeCutResponse.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .progress(progress)
                        .build());
    }

    private CompletableFuture<CheckRestoreResponse> check(RequestContext context, CheckRestoreRequest request) {
        MetadataImage image = parts.metadata().image();
        RestoreRights rights = new RestoreRights(context.permissions());
        rights.requireAdministratorUnless(
                !request.wholeCluster() && !request.topics().isEmpty());
        for (CheckRestoreRequest.Topic topic : request.topics()) {
            rights.requireDeletedHere(image, request.clusterId(), topic.topicId());
            rights.require(Operation.DESCRIBE, topic.name());
        }
        return jobs.answer(
                context.principal(),
                request,
                job -> check(job, request, image),
                (code, message, progress) -> CheckRestoreResponse.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .progress(progress)
                        .build());
    }

    private CompletableFuture<CheckRestoreResponse> check(
            StoreJob job, CheckRestoreRequest request, MetadataImage image) {
        // This is a restore's first request, unless it has asked for a whole cluster's state.
        if (!request.wholeCluster() || request.backupId().equals(Message.ZERO_UUID)) {
            offsets.forget();
        }
        RestoreCheck check = new RestoreCheck(request, image, parts.authorizer() != null);
        if (request.cutMs() != 0) {
            return offsets.chosenForOwnNames(job, image, request.clusterId(), request.backupId(), request.cutMs())
                    .thenCompose(chosen ->
                            job.run(objects -> check.run(objects, List.of(chosen.offsets()), chosen::withTopics)));
        }
        return check.needsOffsets()
                ? offsets.read(job, request.clusterId(), Superseded.NONE)
                        .thenCompose(
                                folders -> job.run(objects -> check.run(objects, folders, UnaryOperator.identity())))
                : job.run(objects -> check.run(objects, List.of(), UnaryOperator.identity()));
    }

    @Override
    public void metadataLoaded() {
        if (state != null) {
            state.start();
            forgetting.start();
        }
    }

    @Override
    public List<PeriodicTask> tasks() {
        return List.of(forgetting);
    }

    @Override
    public CompletableFuture<?> prepareStop() {
        return state == null ? CompletableFuture.completedFuture(null) : state.prepareStop();
    }

    @Override
    public CompletableFuture<Void> stop() {
        if (state != null) {
            state.stop();
        }
        return CompletableFuture.completedFuture(null);
    }
}

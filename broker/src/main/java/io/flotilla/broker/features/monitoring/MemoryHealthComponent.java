package io.flotilla.broker.features.monitoring;

import io.flotilla.broker.balance.CoordinatorPlacement;
import io.flotilla.broker.balance.Successors;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.controller.budget.MetadataBudget;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.features.coordinators.GroupComponent;
import io.flotilla.broker.features.coordinators.ShareStateComponent;
import io.flotilla.broker.features.coordinators.TransactionComponent;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.monitor.CoordinatorHealth;
import io.flotilla.broker.monitor.CoordinatorHealth.Kind;
import io.flotilla.broker.monitor.MemoryHealth;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.DescribeMemoryRequest;
import io.flotilla.wire.message.DescribeMemoryResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Reports full memory pools in the health check, the metrics and the log, and moves coordinators that wait for heap. */
@NullMarked
public final class MemoryHealthComponent implements Component {
    private static final long CHECK_INTERVAL_MS = 5_000;
    private static final String GROUPS_REMEDY =
            "Find and delete unused groups with `flotilla group delete --idle 1d`, or add heap."
                    + " `flotilla cluster config set` changes offsets.retention.minutes and group.coordinator.max.heap.bytes.";
    private static final String IDS_REMEDY = "Reuse ids, or add heap. `flotilla cluster config set` changes"
            + " transactional.id.expiration.ms and transaction.coordinator.max.heap.bytes.";

    private final BrokerParts parts;
    private final MemoryHealth health;
    private final CoordinatorHealth coordinators;
    private final CoordinatorPlacement placement;
    private final PeriodicTask check;
    private final MetadataBudget metadata;

    public MemoryHealthComponent(
            BrokerParts parts, GroupComponent groups, TransactionComponent transactions, ShareStateComponent shares) {
        this.parts = parts;
        List<MemoryHealth.State> states = List.of(
                new MemoryHealth.State("groups", TopicNames.CONSUMER_OFFSETS, groups.heap(), GROUPS_REMEDY),
                new MemoryHealth.State(
                        "transactional ids", TopicNames.TRANSACTION_STATE, transactions.heap(), IDS_REMEDY));
        this.health = new MemoryHealth(parts.config().nodeId(), parts.view(), parts.memory(), states);
        this.coordinators = new CoordinatorHealth(
                parts.config().nodeId(),
                List.of(
                        new Kind("groups", groups.coordinators(), groups.heap(), GROUPS_REMEDY),
                        new Kind("share groups", shares.coordinators(), groups.heap(), GROUPS_REMEDY),
                        new Kind("transactional ids", transactions.coordinators(), transactions.heap(), IDS_REMEDY)));
        this.metadata = new MetadataBudget(parts.memory(), parts.config());
        this.placement =
                new CoordinatorPlacement(() -> parts.metadata().image(), new CoordinatorBrokers(parts, coordinators));
        this.check = PeriodicTask.everyAsync(parts.metadataLoop(), CHECK_INTERVAL_MS, () -> {
            health.logChanges();
            coordinators.watchHeap();
            return placement.relieve();
        });
        parts.metrics()
                .gauge(
                        "flotilla_coordinator_takeover_shortfall_bytes",
                        "Heap that this broker lacks to take over the groups and transactional ids of another")
                .follow(health::takeoverShortfallBytes);
    }

    public CoordinatorPlacement placement() {
        return placement;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(Handler.of(
                DescribeMemoryRequest.class,
                Access.cluster(Operation.DESCRIBE),
                (context, request) -> CompletableFuture.completedFuture(describe(context.permissions()))));
    }

    private DescribeMemoryResponse describe(Permissions permissions) {
        Predicate<String> mayDescribeId = id -> permissions.has(Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id);
        List<DescribeMemoryResponse.Problem> problems = new ArrayList<>(coordinators.problems(mayDescribeId));
        problems.addAll(health.problems(mayDescribeId));
        MetadataImage image = parts.metadata().image();
        // The budget's finding also names the holders.
        problems.removeIf(problem -> problem.pool().equals(Pool.METADATA.label()));
        metadata.problem(parts.config().nodeId(), image, permissions).ifPresent(problems::add);
        Successors successors =
                new Successors(image, parts.layers(image), parts.fitness().unfitBrokers());
        IntPredicate canTakeOver =
                broker -> broker != parts.config().nodeId() && parts.view().isAlive(broker);
        return DescribeMemoryResponse.builder()
                .problems(problems)
                .loadableBytes(coordinators.loadableBytes())
                .stateTopics(coordinators.stateTopics())
                .handovers(coordinators.handovers(partition -> successors.best(partition, canTakeOver)))
                .build();
    }

    @Override
    public void start() {
        check.start();
    }

    @Override
    public List<PeriodicTask> tasks() {
        return List.of(check);
    }
}

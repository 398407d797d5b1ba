package io.flotilla.broker.balance;

import io.flotilla.broker.controller.BalanceChanges;
import io.flotilla.broker.controller.BalanceChanges.Target;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.metadata.BalanceState;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.ApiException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the planner's moves while this broker leads the cluster metadata. Each round plans from the current state
 * alone, so a new metadata leader simply continues. On the metadata loop.
 */
@NullMarked
public final class Balancer {
    private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);

    /** The time between rounds while there is work; otherwise the check interval applies. */
    private static final long TICK_MS = 1_000;

    private static final long BUSY_USAGE_AGE_MS = 5_000;
    /** An idle balancer measures the usage once in so many checks. */
    private static final int CHECKS_PER_SURVEY = 6;

    private static final CompletableFuture<Void> DONE = CompletableFuture.allOf();

    private final EventLoop loop;
    private final Observer observer;
    private final MetadataLeader controller;
    private final Supplier<@Nullable ReplicaView> metadataLog;
    private final MetadataLeadership leadership;
    private final TransferQueue transfers;
    private final DirectoryRequests directories;
    private final Counter started;
    private final PeriodicTask ticks;
    private long idleMs;
    private volatile Round last = Round.NONE;
    private volatile long shortfallBytes;

    /** A round and everything that it was planned from. */
    private record Planned(Situation.Inputs inputs, Round.Goals goals, Round round) {}

    private volatile @Nullable Planned planned;

    /** @param metadataLog this broker's replica of the cluster metadata, once it is open */
    public Balancer(
            EventLoop loop,
            Observer observer,
            MetadataLeader controller,
            Supplier<@Nullable ReplicaView> metadataLog,
            MetadataLeadership leadership,
            TransferQueue transfers,
            DirectoryRequests directories,
            Metrics metrics) {
        this.loop = loop;
        this.observer = observer;
        this.controller = controller;
        this.metadataLog = metadataLog;
        this.leadership = leadership;
        this.transfers = transfers;
        this.directories = directories;
        this.ticks = PeriodicTask.everyAsync(loop, TICK_MS, this::tick);
        this.started = metrics.counter("flotilla_balancer_moves_started", "New assignments that the balancer made");
        metrics.gauge("flotilla_balancer_moves", "Reassignments in progress; 0 except on the metadata leader")
                .follow(() -> last.moving() + last.stalled());
        metrics.gauge("flotilla_balancer_moves_stalled", "Reassignments without a leader or with a new broker down")
                .follow(() -> last.stalled());
        metrics.gauge(
                        "flotilla_balancer_remaining_bytes",
                        "Bytes that the reassignments in progress still have to copy")
                .follow(() -> last.bytesLeft());
        metrics.gauge(
                        "flotilla_balancer_missing_bytes",
                        "The most space that the other brokers lack to replace any one broker")
                .follow(() -> shortfallBytes);
    }

    public void start() {
        ticks.start();
    }

    public void stop() {
        ticks.stop();
        transfers.clear();
    }

    private CompletableFuture<?> tick() {
        ReplicaView log = metadataLog.get();
        observer.update(log != null && log.isLeading());
        if (log == null || !log.isLeading()) {
            transfers.clear();
            last = Round.NONE;
            shortfallBytes = 0;
            planned = null;
            return DONE;
        }
        MetadataImage image = observer.image();
        BalanceState state = image.balance();
        boolean urgent = state.requested()
                || state.copying()
                || !last.targets().isEmpty()
                || !Collections.disjoint(
                        state.states().keySet(), image.brokers().keySet());
        idleMs += TICK_MS;
        BalanceSettings settings = observer.settings();
        if ((!urgent && idleMs < settings.checkMs())
                || leadership.handOver(log, settings.imbalancePercent() < BalanceSettings.NEVER)) {
            return DONE;
        }
        idleMs = 0;
        return round(log, state.requested(), urgent).exceptionally(Balancer::ignoreLostLeadership);
    }

    private CompletableFuture<Void> round(ReplicaView log, boolean requested, boolean urgent) {
        BalanceSettings settings = observer.settings();
        boolean enabled = settings.automatic() || requested;
        boolean balanceReplicas = requested || (enabled && observer.isSteady());
        Round.Goals goals = new Round.Goals(
                balanceReplicas, requested ? 0 : settings.imbalancePercent(), requested || observer.mustEvenLeaders());
        Set<Integer> gone = enabled ? observer.gone() : Set.of();
        // Returning leaders needs no sizes, but the choice among leader racks must know the full brokers.
        CompletableFuture<Usage> usage = CompletableFuture.completedFuture(Usage.NONE);
        if (urgent) {
            usage = observer.usage(BUSY_USAGE_AGE_MS);
        } else if (balanceReplicas || !gone.isEmpty() || settings.hasPreferences(observer.image())) {
            usage = observer.idleUsage(CHECKS_PER_SURVEY * settings.checkMs());
        }
        return observer.compute(usage, gone, situation -> plan(situation, goals))
                .thenCombine(balanceReplicas ? spreadVoters() : DONE, (round, nothing) -> round)
                .thenComposeAsync(round -> carryOut(round, requested), loop)
                .thenComposeAsync(nothing -> urgent || !gone.isEmpty() ? retire(log, gone) : DONE, loop);
    }

    /** Planning looks at every partition, so the last result stands while nothing has changed. On a blocking thread. */
    private Round plan(Situation situation, Round.Goals goals) {
        Situation.Inputs inputs = situation.inputs();
        Planned before = planned;
        if (before != null && before.inputs().equals(inputs) && before.goals().equals(goals)) {
            return before.round();
        }
        Round round = Round.plan(situation, goals);
        planned = new Planned(inputs, goals, round);
        return round;
    }

    /** Names the log directories first. A move waits if its broker does not answer, for that broker might choose a full one. */
    private CompletableFuture<Void> carryOut(Round round, boolean requested) {
        if (round.plan().placements().isEmpty()) {
            return reassign(round, round.targets(), requested);
        }
        int local = round.plan().localMoves().size();
        if (local > 0) {
            LOG.info("The balancer moves {} replicas out of log directories that are past the disk ceiling", local);
        }
        return directories
                .send(round.plan().placements(), observer.image())
                .thenComposeAsync(
                        unanswered -> {
                            observer.expireUsage();
                            List<Target> targets = round.targets().stream()
                                    .filter(target -> !unanswered.contains(target.partition()))
                                    .toList();
                            return reassign(round, targets, requested);
                        },
                        loop);
    }

    private CompletableFuture<Void> reassign(Round round, List<Target> targets, boolean requested) {
        last = round;
        observer.found(round.leaders());
        shortfallBytes = round.shortfallBytes().orElse(shortfallBytes);
        boolean transferring = transfers.offer(round.plan().transfers());
        if (!targets.isEmpty()) {
            return run(changes -> changes.start(targets), count -> {
                started.add(count);
                LOG.info(
                        "The balancer reassigns {} of {} planned partitions ({})",
                        count,
                        round.targets().size(),
                        round.reasons());
            });
        }
        if (round.isBusy()
                || (requested && round.movesLocally())
                || !(requested || observer.image().balance().copying())) {
            return DONE;
        }
        return run(changes -> changes.rest(requested && transferring, round.stalled() == 0), changed -> {
            if (changed) {
                LOG.info("The balancer has nothing left to move");
            }
        });
    }

    private CompletableFuture<Void> spreadVoters() {
        MetadataImage image = observer.image();
        List<Integer> voters = image.metadataVoters();
        List<Integer> spread = observer.spreadVoters(image);
        return voters.containsAll(spread)
                ? DONE
                : run(changes -> changes.replaceVoters(voters, spread), step -> step.ifPresent(LOG::info));
    }

    private CompletableFuture<Void> retire(ReplicaView log, Set<Integer> gone) {
        return run(
                changes -> changes.retireOne(
                        gone, broker -> log.quorum().configuration().allVoters().contains(broker)),
                step -> step.ifPresent(LOG::info));
    }

    private <R> CompletableFuture<Void> run(Function<BalanceChanges, Outcome<R>> command, Consumer<R> committed) {
        return controller
                .runUnconfirmed(machine -> command.apply(machine.balance()))
                .thenAccept(committed);
    }

    private static @Nullable Void ignoreLostLeadership(Throwable failure) {
        if (!(Futures.cause(failure) instanceof ApiException)) {
            throw new CompletionException(failure);
        }
        return null;
    }
}

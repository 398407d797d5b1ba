package io.flotilla.broker.balance;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.fitness.Fitness;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.wire.message.BrokerState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Watches the cluster on the metadata leader, and runs computations on its {@link Situation} off the event loops. On one loop. */
@NullMarked
public final class Observer {
    private final ClusterView view;
    private final Fitness fitness;
    private final Function<MetadataImage, BalanceSettings> settings;
    private final UsageSurvey survey;
    private final Clock clock;
    private final Executor blocking;
    private final Absences absences = new Absences();
    private final LeaderImbalance imbalance = new LeaderImbalance();

    public Observer(
            ClusterView view,
            Fitness fitness,
            Function<MetadataImage, BalanceSettings> settings,
            UsageSurvey survey,
            Clock clock,
            Executor blocking) {
        this.view = view;
        this.fitness = fitness;
        this.settings = settings;
        this.survey = survey;
        this.clock = clock;
        this.blocking = blocking;
    }

    MetadataImage image() {
        return view.image();
    }

    BalanceSettings settings() {
        return settings.apply(image());
    }

    /** Notes which brokers are alive. Call about every second. */
    void update(boolean leadsMetadata) {
        if (leadsMetadata) {
            absences.update(view, clock.nanoTime());
        } else {
            absences.clear();
            // If this broker takes over the balancer's moves, it finishes them with even leaders.
            found(image().balance().copying() ? LeaderImbalance.State.EVENING : LeaderImbalance.State.TOLERABLE);
        }
    }

    /** Notes how even a round has found the preferred leaders. */
    void found(LeaderImbalance.State leaders) {
        imbalance.update(leaders, clock.nanoTime());
    }

    /** See {@link LeaderImbalance#isDue}. */
    boolean mustEvenLeaders() {
        return imbalance.isDue(clock.nanoTime());
    }

    /** The brokers that have been down for {@code replica.rebuild.delay.ms}. */
    Set<Integer> gone() {
        return absences.gone(settings().rebuildDelayMs(), clock.nanoTime());
    }

    /** Whether the brokers have been the same for two checks, so that several that start together get one plan. */
    boolean isSteady() {
        return absences.isSteady(2 * settings().checkMs(), clock.nanoTime());
    }

    /** Returns the metadata voters after spreading them over the racks. Only active, fit brokers gain a vote. */
    List<Integer> spreadVoters(MetadataImage image) {
        List<Integer> candidates = image.brokers().keySet().stream()
                .filter(id -> view.isAlive(id) && image.balance().stateOf(id) == BrokerState.ACTIVE)
                .filter(id -> !fitness.unfitBrokers().contains(id))
                .toList();
        return VoterSpread.of(
                image.metadataVoters(),
                candidates,
                id -> Optional.ofNullable(image.brokers().get(id))
                        .map(BrokerInfo::rack)
                        .orElse(""));
    }

    CompletableFuture<Usage> usage(long maxAgeMs) {
        return survey.get(maxAgeMs);
    }

    /** See {@link UsageSurvey#expire}. */
    void expireUsage() {
        survey.expire();
    }

    /** See {@link UsageSurvey#getIfChanged}. */
    CompletableFuture<Usage> idleUsage(long maxAgeMs) {
        return survey.getIfChanged(maxAgeMs);
    }

    /** Runs a computation on a blocking thread, with the image of the moment when the usage is known. */
    <T> CompletableFuture<T> compute(
            CompletableFuture<Usage> usage, Set<Integer> gone, Function<Situation, T> computation) {
        return usage.thenApplyAsync(
                measured -> {
                    MetadataImage image = image();
                    return computation.apply(
                            new Situation(view, image, settings.apply(image), measured, gone, fitness.unfitBrokers()));
                },
                blocking);
    }
}

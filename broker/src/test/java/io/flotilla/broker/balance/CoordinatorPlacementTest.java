package io.flotilla.broker.balance;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.TestCoordinators;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeMemoryResponse.Coordinator;
import io.flotilla.wire.message.DescribeMemoryResponse.StateTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Broker 1 leads a coordinator, and brokers 2 and 3 have its other replicas. */
class CoordinatorPlacementTest implements CoordinatorPlacement.Brokers {
    private final TestCoordinators bed = new TestCoordinators();
    private final PartitionId offsets;
    private final CoordinatorPlacement placement = new CoordinatorPlacement(bed.metadata::image, this);

    /** A broker without an entry does not answer. */
    private final Map<Integer, List<StateTopic>> answers = new HashMap<>();

    private final List<Integer> asked = new ArrayList<>();
    private final List<Set<Integer>> handOvers = new ArrayList<>();

    CoordinatorPlacementTest() {
        bed.leadTopic(1);
        offsets = new PartitionId(
                bed.metadata.image().topic(TopicNames.CONSUMER_OFFSETS).id(), 0);
    }

    @Test
    void aWaitingCoordinatorMovesOnlyToABrokerWithMoreHeap() {
        report(1, 990, waiting(1_000));
        report(2, 500);
        report(3, 2_000);

        assertThat(placement.relieve()).isCompleted();
        assertThat(handOvers).containsExactly(Set.of(3));
    }

    @Test
    void nothingMovesAmongEquallyFullBrokers() {
        report(1, 1_000, waiting(100));
        report(2, 1_050);
        report(3, 990);

        assertThat(placement.relieve()).isCompleted();
        assertThat(handOvers).isEmpty();
    }

    @Test
    void nothingMovesToABrokerThatDoesNotTellItsHeap() {
        report(1, 0, waiting(100));
        answers.put(2, List.of());

        assertThat(placement.relieve()).isCompleted();
        assertThat(handOvers).isEmpty();
    }

    @Test
    void aLoadedCoordinatorStaysAndAsksNobody() {
        report(1, 0, loaded(1_000));
        report(2, 5_000);

        assertThat(placement.relieve()).isCompleted();
        assertThat(asked).isEmpty();
        assertThat(handOvers).isEmpty();
    }

    @Test
    void theBalancerMovesACoordinatorOnlyWhereItFits() {
        report(1, 0, loaded(1_000));
        report(2, 999);
        report(3, 1_000);

        assertThat(balancerMoves(offsets, 2)).isFalse();
        assertThat(balancerMoves(offsets, 3)).isTrue();
    }

    @Test
    void theBalancerWaitsUntilItKnowsBothSizes() {
        report(1, 0, new Coordinator(0, 10, false, false));
        report(2, 1_000);
        assertThat(balancerMoves(offsets, 2)).as("while it loads").isFalse();

        report(1, 0, loaded(10));
        assertThat(balancerMoves(offsets, 3)).as("to a silent broker").isFalse();
    }

    @Test
    void theBalancerStillMovesOtherPartitionsAndToOlderBrokers() {
        report(1, 0, loaded(1_000));
        report(2, 0);
        answers.put(3, List.of());

        assertThat(balancerMoves(new PartitionId(bed.metadata.addTopic("t", 1).id(), 0), 2))
                .isTrue();
        assertThat(balancerMoves(offsets, 3)).isTrue();
    }

    private boolean balancerMoves(PartitionId partition, int to) {
        return placement
                        .restrict((moved, source, target, reason) -> completedFuture(ErrorCode.NONE))
                        .transfer(partition, 1, to, "for balance")
                        .join()
                == ErrorCode.NONE;
    }

    private void report(int broker, long loadableBytes, Coordinator... led) {
        answers.put(broker, List.of(new StateTopic(TopicNames.CONSUMER_OFFSETS, loadableBytes, List.of(led))));
    }

    private static Coordinator waiting(long bytes) {
        return new Coordinator(0, bytes, false, true);
    }

    private static Coordinator loaded(long bytes) {
        return new Coordinator(0, bytes, true, false);
    }

    @Override
    public List<StateTopic> own() {
        return answers.get(1);
    }

    @Override
    public CompletableFuture<List<StateTopic>> ask(int broker) {
        asked.add(broker);
        return answers.containsKey(broker)
                ? completedFuture(answers.get(broker))
                : CompletableFuture.failedFuture(new TimeoutException());
    }

    @Override
    public Set<Integer> successors(PartitionId partition) {
        return Set.of(2, 3);
    }

    @Override
    public void handOver(PartitionId partition, Set<Integer> brokers) {
        handOvers.add(brokers);
    }
}

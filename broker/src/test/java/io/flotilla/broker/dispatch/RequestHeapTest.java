package io.flotilla.broker.dispatch;

import static io.flotilla.broker.dispatch.LargeRequestsTest.produceOf;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.request.TestConnection;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeGroupsResponse;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With 256 MiB of heap, each kind of request has 8 MiB, and one request may have 32 MiB of text. */
final class RequestHeapTest extends DispatcherFixture {
    private static final int DESCRIBE_GROUPS = 5;
    private static final int JOIN_GROUP = 4;
    private static final int PRODUCE = 9;

    /** Four requests with so many elements fill a budget. */
    private static final int ELEMENTS = 9_000;

    private static final String LONG_NAME = "n".repeat(32_000);

    @BeforeEach
    void allowTheFrames() {
        memory.pool(Pool.REQUESTS).setLimit(1L << 30);
    }

    @AfterEach
    void answerAll() {
        connections.forEach(TestConnection::drop);
        runBothLoops();
        for (int i = 0; i < describes.asked.size() || i < produces.asked.size(); i++) {
            describes.asked.forEach(asked -> asked.answer().complete(null));
            produces.asked.forEach(asked -> asked.answer().complete(null));
            runBothLoops();
        }
    }

    private void runBothLoops() {
        for (int round = 0; round < 4; round++) {
            loop.run();
            largeRequestLoop.run();
        }
    }

    private TestConnection describe(int groups, String name) {
        TestConnection connection = connect();
        connection.request(
                DescribeGroupsRequest.builder().groups(nCopies(groups, name)).build(), DESCRIBE_GROUPS, 1);
        runBothLoops();
        return connection;
    }

    @Test
    void requestsBeyondTheBudgetTakeTurnsAndAllAreAnswered() {
        for (int i = 0; i < 10; i++) {
            describe(ELEMENTS, "g");
        }
        assertThat(describes.asked)
                .as("four in the budget, and one in its turn")
                .hasSize(5);

        for (int i = 0; i < 10; i++) {
            describes.answer(i, DescribeGroupsResponse.builder().build());
            runBothLoops();
        }
        assertThat(connections.stream().mapToInt(TestConnection::responses).sum())
                .isEqualTo(10);
        describe(ELEMENTS, "g");
        assertThat(describes.asked(10).context().loop().loop()).isSameAs(loop);
    }

    @Test
    void writesBeyondTheBudgetTakeTurnsWhetherElementsOrTextFillIt() {
        var topic = ProduceRequest.Topic.builder().name(LONG_NAME).build();
        var text = ProduceRequest.builder().topicData(nCopies(30, topic)).build();
        for (int i = 0; i < 30; i++) {
            connect().request(i % 2 == 0 ? text : produceOf(ELEMENTS), PRODUCE, 1);
        }
        runBothLoops();

        assertThat(produces.asked)
                .as("four in the budget, and 32 MiB beyond it")
                .hasSize(4 + 16);

        produces.answer(4, ProduceResponse.builder().build());
        runBothLoops();
        assertThat(produces.asked).hasSize(4 + 17);
    }

    @Test
    void stalledProducesDelayNoOtherWideProduce() {
        for (int i = 0; i < 400; i++) {
            connect().request(produceOf(150), PRODUCE, 1);
        }
        client.request(produceOf(ELEMENTS), PRODUCE, 1);
        runBothLoops();
        produces.answer(400, ProduceResponse.builder().build());
        runBothLoops();

        assertThat(client.responses()).isOne();
    }

    @Test
    void writesKeepToTheirTurnsOnAFullHeap() {
        fillThePools();
        for (int i = 0; i < 20; i++) {
            connect().request(produceOf(i < 4 ? ELEMENTS : 1_000), PRODUCE, 1);
        }
        runBothLoops();

        assertThat(produces.asked).as("leaves 4 of the 14 MiB").hasSize(4 + 6);
    }

    @Test
    void allMembersOfALargeGroupWaitInItsRebalanceTogether() {
        var join = JoinGroupRequest.builder()
                .protocols(List.of(new JoinGroupRequest.Protocol("range", new byte[90_000])))
                .build();
        for (int i = 0; i < 800; i++) {
            connect().request(join, JOIN_GROUP, 1);
        }
        runBothLoops();

        assertThat(joins.asked).hasSize(800);
        joins.asked.forEach(asked -> asked.answer().complete(null));
    }

    @Test
    void shortRequestsAboutSeveralGroupsTakeTurns() {
        for (int i = 0; i < 10; i++) {
            describe(2, "g");
        }
        assertThat(describes.asked).hasSize(5);

        describe(1, "g");
        assertThat(describes.asked).hasSize(6);
    }

    @Test
    void aFullBudgetDelaysNeitherSmallRequestsNorOtherKinds() {
        for (int i = 0; i < 10; i++) {
            describe(ELEMENTS, "g");
        }
        describe(1, "g");
        client.request(produceOf(ELEMENTS), PRODUCE, 1);

        assertThat(describes.asked).hasSize(6);
        assertThat(produces.asked).hasSize(1);
    }

    @Test
    void aPipelineOfSmallProducesWaitsOnlyWhileTheBudgetIsFull() {
        TestConnection early = connect();
        for (int i = 0; i < 3; i++) {
            early.request(produceOf(100), PRODUCE, i);
        }
        assertThat(produces.asked).hasSize(3);
        for (int i = 0; i < 4; i++) {
            connect().request(produceOf(ELEMENTS), PRODUCE, 1);
        }

        for (int i = 0; i < 3; i++) {
            client.request(produceOf(100), PRODUCE, i);
        }
        assertThat(produces.asked).hasSize(3 + 4 + 2);
    }

    @Test
    void requestsWithMuchTextRunOneAtATime() {
        memory.pool(Pool.LARGE_REQUESTS).setLimit(1L << 30);
        describe(1_000, LONG_NAME);
        describe(1_000, LONG_NAME);

        assertThat(describes.asked).hasSize(1);
    }

    @Test
    void aRequestWhoseTextDoesNotFitClosesItsConnection() {
        assertThat(describe(1_100, LONG_NAME).isClosed()).isTrue();

        var topic = ProduceRequest.Topic.builder().name(LONG_NAME).build();
        client.request(ProduceRequest.builder().topicData(nCopies(1_100, topic)).build(), PRODUCE, 1);
        runBothLoops();

        assertThat(client.isClosed()).isTrue();
        assertThat(describes.asked).isEmpty();
        assertThat(produces.asked).isEmpty();
    }

    @Test
    void largeResponsesThatAwaitEncodingHaveALimit() {
        memory.pool(Pool.RESPONSES).setLimit(1L << 30);
        var group = DescribeGroupsResponse.Group.builder().groupId(LONG_NAME).build();
        var large = DescribeGroupsResponse.builder().groups(nCopies(100, group)).build();
        List<TestConnection> readers =
                Stream.generate(() -> describe(1, "g")).limit(6).toList();
        for (int i = 0; i < 4; i++) {
            describes.answer(i, large);
        }
        describes.answer(4, DescribeGroupsResponse.builder().build());
        loop.run();
        describes.answer(5, large);
        loop.run();

        assertThat(readers)
                .extracting(TestConnection::isClosed)
                .containsExactly(false, false, false, true, false, false);
    }

    @Test
    void aLongListClosesItsConnectionOnlyWhileItDoesNotFitBesideThePools() {
        long state = fillThePools();
        assertThat(describe(200_000, "g").isClosed()).isTrue();
        assertThat(describes.asked).isEmpty();

        memory.pool(Pool.GROUPS).add(-state);
        describe(200_000, "g");
        assertThat(describes.asked).hasSize(1);
    }

    @Test
    void aListOfOrdinaryLengthRunsHoweverMuchThePoolsHold() {
        memory.pool(Pool.GROUPS).add(memory.sizeBytes(Pool.Area.HEAP));
        describe(25_000, "g");

        assertThat(describes.asked).hasSize(1);
    }

    @Test
    void allKindsShareWhatFullPoolsLeave() {
        fillThePools();
        describe(45_000, "g");
        for (int i = 0; i < 4; i++) {
            connect().request(produceOf(ELEMENTS), PRODUCE, 1);
        }
        runBothLoops();
        client.request(produceOf(1), PRODUCE, 1);
        assertThat(produces.asked).as("two that fit, and the small one").hasSize(3);

        describes.answer(0, DescribeGroupsResponse.builder().build());
        runBothLoops();
        assertThat(produces.asked).hasSize(4);
    }

    @Test
    void aListingWhoseClientHasLeftLosesItsTurn() {
        describe(20_000, "g");
        describe(20_000, "left").drop();
        describe(20_000, "stays");
        for (int i = 0; i < 2; i++) {
            describes.answer(i, DescribeGroupsResponse.builder().build());
            runBothLoops();
        }

        assertThat(describes.asked).hasSize(2);
        assertThat(connections.get(connections.size() - 1).responses()).isEqualTo(1);
    }

    /** Leaves 14 MiB to requests. Returns the bytes that it added. */
    private long fillThePools() {
        long bytes = memory.unusedHeapBytes();
        memory.pool(Pool.GROUPS).add(bytes);
        return bytes;
    }

    @Test
    void recordsAreNoText() {
        client.request(produce(40 << 20), PRODUCE, 1);

        assertThat(produces.asked(0).context().loop().loop()).isSameAs(loop);
    }

    @Test
    void waitingFramesOfAnySizeHaveALimit() {
        for (int i = 0; i < 30; i++) {
            describe(30, LONG_NAME);
        }

        assertThat(connections).filteredOn(TestConnection::isClosed).isNotEmpty();
        assertThat(memory.pool(Pool.LARGE_REQUESTS).usedBytes()).isLessThan(18L << 20);
    }
}

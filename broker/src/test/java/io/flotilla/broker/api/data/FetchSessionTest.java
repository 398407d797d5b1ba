package io.flotilla.broker.api.data;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.api.data.FetchSessions.Opened;
import io.flotilla.broker.clients.RackTraffic;
import io.flotilla.broker.clients.TopicUsage;
import io.flotilla.broker.clients.UserTraffic;
import io.flotilla.broker.memory.FullPools;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.quota.QuotaEntity;
import io.flotilla.broker.quota.QuotaKey;
import io.flotilla.broker.quota.Quotas;
import io.flotilla.broker.quota.TestQuotas;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.request.TestClient;
import io.flotilla.broker.security.Principal;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Incremental fetches (KIP-227) of topic {@code two}, which has two partitions. */
class FetchSessionTest {
    private static final short LATEST = 18;
    private static final int SLOTS = 2;
    private static final int MAX_BYTES = 1 << 20;
    private static final String TWO = "two";

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final MemoryPool heap = MemoryPool.standalone(Pool.FETCHES, 1 << 30, cluster.loop::nanoTime);
    private final FetchSessions sessions = new FetchSessions(SLOTS, heap, cluster.loop, new SplittableRandom(1));
    private final TestClient client = new TestClient(cluster);
    private FetchHandler handler;
    private int leader;
    private MetadataImage image;

    @BeforeEach
    void createTopic() {
        leader = cluster.awaitLeader();
        cluster.createTopic(TWO, 2);
        image = cluster.image();
        handler = handler(sessions);
    }

    private FetchHandler handler(FetchSessions ofProcess) {
        return handler(ofProcess, TestQuotas.NONE);
    }

    private FetchHandler handler(FetchSessions ofProcess, Quotas quotas) {
        return handler(ofProcess, quotas, heap);
    }

    private FetchHandler handler(FetchSessions ofProcess, Quotas quotas, MemoryPool ofFetches) {
        return new FetchHandler(
                new Partitions(
                        TestClient.metadata(() -> image),
                        cluster.broker(leader).leaders(),
                        cluster.broker(leader).replicas()),
                ofProcess,
                new WaitingFetches(ofFetches),
                new NearestReplica(leader, true),
                MAX_BYTES,
                quotas,
                cluster.loop);
    }

    private static FetchRequest.Topic two(long offset, int... partitions) {
        List<FetchRequest.Partition> asked = new ArrayList<>();
        for (int partition : partitions) {
            asked.add(FetchRequest.Partition.builder()
                    .partition(partition)
                    .fetchOffset(offset)
                    .partitionMaxBytes(MAX_BYTES)
                    .build());
        }
        return FetchRequest.Topic.builder()
                .topic(TWO)
                .topicId(TestCluster.topicId(TWO))
                .partitions(asked)
                .build();
    }

    private static FetchRequest.Builder request(int session, int epoch, FetchRequest.Topic... topics) {
        return FetchRequest.builder().sessionId(session).sessionEpoch(epoch).topics(List.of(topics));
    }

    private FetchResponse fetch(FetchRequest.Builder request) {
        CompletableFuture<FetchResponse> answer = client.ask(handler, LATEST, request.build());
        assertThat(answer).isDone();
        return answer.join();
    }

    private int newSession() {
        FetchResponse first = fetch(request(0, 0, two(0, 0, 1)));
        assertError(first, ErrorCode.NONE);
        assertThat(first.sessionId()).isPositive();
        assertThat(partitions(first)).containsExactly(0, 1);
        return first.sessionId();
    }

    private void produce(String value) {
        cluster.produce(TWO, leader, Batches.of(value));
    }

    private static List<Integer> partitions(FetchResponse response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(FetchResponse.Partition::partitionIndex)
                .toList();
    }

    private static void assertError(FetchResponse response, ErrorCode error) {
        assertThat(ErrorCode.of(response.errorCode())).isEqualTo(error);
    }

    @Test
    void aConsumerOfParkedPartitionsStaysTheirReader() {
        TopicUsage usage =
                new TopicUsage(cluster.loop, topicId -> true, new UserTraffic(0), new RackTraffic(null, new Metrics()));
        client.countIn(usage);
        int session = newSession();
        for (int epoch = 1; epoch <= 20; epoch++) {
            cluster.loop.advance(1_000);
            assertThat(partitions(fetch(request(session, epoch)))).isEmpty();
        }

        assertThat(usage.describe(TestCluster.topicId(TWO), List.of()).clients())
                .singleElement()
                .satisfies(reader -> assertThat(reader.idleMs()).isLessThan(5_000));
    }

    @Test
    void aDivergenceIsNews() {
        produce("a");
        produce("b");
        int session = newSession();
        FetchRequest.Partition ofAnotherLog = FetchRequest.Partition.builder()
                .fetchOffset(1)
                .lastFetchedEpoch(0)
                .build();
        FetchResponse answer = fetch(
                request(session, 1, new FetchRequest.Topic(TWO, TestCluster.topicId(TWO), List.of(ofAnotherLog))));
        assertThat(answer.responses()
                        .get(0)
                        .partitions()
                        .get(0)
                        .divergingEpoch()
                        .endOffset())
                .isZero();
    }

    @Test
    void laterResponsesTellOnlyOfPartitionsThatHaveNews() {
        int session = newSession();
        FetchResponse quiet = fetch(request(session, 1));
        assertThat(quiet.sessionId()).isEqualTo(session);
        assertThat(quiet.responses()).isEmpty();

        produce("a");
        FetchResponse news = fetch(request(session, 2));
        assertThat(partitions(news)).containsExactly(0);
        assertThat(Batches.records(news.responses().get(0).partitions().get(0).records()))
                .containsExactly("0:a");
        assertThat(partitions(fetch(request(session, 3, two(1, 0)))))
                .as("offset moved on")
                .isEmpty();
    }

    @Test
    void forgettingWinsOverAddingAndASessionEndsWithItsLastPartition() {
        int session = newSession();
        FetchRequest.ForgottenTopic both = FetchRequest.ForgottenTopic.builder()
                .topic(TWO)
                .topicId(TestCluster.topicId(TWO))
                .partitions(List.of(0, 1))
                .build();
        FetchResponse last = fetch(request(session, 1, two(0, 0)).forgottenTopicsData(List.of(both)));
        assertThat(last.sessionId()).isZero();
        assertThat(sessions.size()).isZero();
    }

    @Test
    void aSessionThatOutgrowsItsLimitEndsAndTheClientFetchesWithoutOne() {
        int session = ((Opened.Session) open(request(0, 0, two(0, 0, 1)))).responseId();
        FetchRequest.Topic more =
                two(0, IntStream.rangeClosed(2, FetchSessions.MAX_PARTITIONS).toArray());
        assertThat(open(request(session, 1, more))).isEqualTo(new Opened.Refused(ErrorCode.FETCH_SESSION_ID_NOT_FOUND));
        assertThat(sessions.size()).isZero();

        assertThat(open(request(0, 0, two(0, 0, 1), more))).isInstanceOf(Opened.Session.class);
        assertThat(sessions.size()).isZero();
    }

    private Opened open(FetchRequest.Builder request) {
        Opened opened = sessions.open(request.build(), true, Principal.BROKER, 0);
        if (opened instanceof Opened.Session found) {
            sessions.close(found.session());
        }
        return opened;
    }

    @Test
    void aFetchIsCutToItsQuotaAndAClientInDebtGetsNothingButKeepsItsSession() {
        TestQuotas test = new TestQuotas(cluster.loop);
        test.set(new QuotaEntity(QuotaEntity.DEFAULT, null, null), QuotaKey.FETCH, 10);
        handler = handler(sessions, test.quotas);
        int session = newSession();
        produce("a");
        produce("b");

        test.quotas.of(Principal.ANONYMOUS, null).record(QuotaKey.FETCH, 20);
        FetchResponse throttled = fetch(request(session, 1).minBytes(1).maxWaitMs(500));
        assertThat(throttled.responses().stream().flatMap(topic -> topic.partitions().stream()))
                .noneMatch(partition -> partition.records().isReadable());

        cluster.loop.advance(1000);
        FetchResponse cut = fetch(request(session, 2));
        assertThat(Batches.records(cut.responses().get(0).partitions().get(0).records()))
                .containsExactly("0:a");
    }

    @Test
    void aPartitionWhoseLogStartMovedIsNews() {
        cluster.produce(leader, Batches.of("a"));
        FetchRequest.Topic one = FetchRequest.Topic.builder()
                .topic(TOPIC)
                .topicId(TestCluster.topicId(TOPIC))
                .partitions(List.of(FetchRequest.Partition.builder()
                        .fetchOffset(1)
                        .partitionMaxBytes(MAX_BYTES)
                        .build()))
                .build();
        int session = fetch(request(0, 0, one)).sessionId();
        assertThat(fetch(request(session, 1)).responses()).isEmpty();
        cluster.deleteRecords(leader, 1);
        assertThat(partitions(fetch(request(session, 2)))).containsExactly(0);
    }

    @Test
    void partitionsCanBeAddedAndForgotten() {
        int session = fetch(request(0, 0, two(0, 0))).sessionId();
        assertThat(partitions(fetch(request(session, 1, two(0, 1)))))
                .as("new ones are told of")
                .containsExactly(1);

        FetchRequest.ForgottenTopic forgotten = FetchRequest.ForgottenTopic.builder()
                .topic(TWO)
                .topicId(TestCluster.topicId(TWO))
                .partitions(List.of(0))
                .build();
        produce("a");
        FetchRequest.Builder forget = request(session, 2).forgottenTopicsData(List.of(forgotten));
        assertThat(partitions(fetch(forget))).isEmpty();
    }

    @Test
    void anErrorIsNewsEachTime() {
        int session = fetch(request(0, 0, two(99, 0))).sessionId();
        assertThat(partitions(fetch(request(session, 1)))).containsExactly(0);
        assertThat(partitions(fetch(request(session, 2, two(0, 0)))))
                .as("no longer wrong")
                .containsExactly(0);
        assertThat(partitions(fetch(request(session, 3)))).isEmpty();
    }

    @Test
    void aPartitionServedGoesBehindTheOthers() {
        for (int partition = 0; partition < 2; partition++) {
            cluster.produceTo(TWO, partition, leader, Batches.of("x".repeat(1000)));
            cluster.produceTo(TWO, partition, leader, Batches.of("x".repeat(1000)));
        }
        int session = newSession();
        // Room for one batch only: the first partition has had its turn with the session's first request, so had the
        // second.
        List<Integer> served = new ArrayList<>();
        for (int epoch = 1; epoch <= 4; epoch++) {
            FetchResponse response = fetch(request(session, epoch).maxBytes(1500));
            response.responses()
                    .forEach(topic -> topic.partitions().stream()
                            .filter(partition -> partition.records().isReadable())
                            .forEach(partition -> served.add(partition.partitionIndex())));
        }
        assertThat(served).containsExactly(0, 1, 0, 1);
    }

    @Test
    void aRequestOutOfTurnIsRefusedAndTheSessionGoesOn() {
        int session = newSession();
        assertError(fetch(request(session, 5)), ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        assertError(fetch(request(session, 1)), ErrorCode.NONE);
        assertError(fetch(request(session, 1)), ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        assertError(fetch(request(session, 2)), ErrorCode.NONE);
    }

    @Test
    void twoRequestsAtATimeAreOneTooMany() {
        int session = newSession();
        FetchRequest waiting = request(session, 1).minBytes(1).maxWaitMs(1000).build();
        CompletableFuture<FetchResponse> first = client.ask(handler, LATEST, waiting);
        assertThat(first).isNotDone();
        assertError(fetch(request(session, 2)), ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        cluster.loop.advance(1000);
        assertThat(first).isDone();
        assertError(fetch(request(session, 2)), ErrorCode.NONE);
    }

    @Test
    void anUnknownSessionIsToldSo() {
        assertError(fetch(request(12345, 1)), ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void aSessionOfAnEarlierProcessIsNotTakenForAnotherClients() {
        int before = newSession();
        handler = handler(new FetchSessions(SLOTS, heap, cluster.loop, new SplittableRandom(2)));
        newSession();
        assertError(fetch(request(before, 1)), ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void aSessionEndsWhenTheClientSaysSoOrBeginsAnew() {
        int session = newSession();
        FetchResponse last = fetch(request(session, -1, two(0, 0)));
        assertThat(last.sessionId()).isZero();
        assertThat(partitions(last)).containsExactly(0);
        assertThat(sessions.size()).isZero();

        int next = newSession();
        int afterThat = fetch(request(next, 0, two(0, 0))).sessionId();
        assertThat(afterThat).isNotEqualTo(next);
        assertThat(sessions.size()).isOne();
        assertError(fetch(request(next, 1)), ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void withoutAFreeSlotAFetchIsAnsweredWithoutSession() {
        for (int i = 0; i < SLOTS; i++) {
            newSession();
        }
        FetchResponse response = fetch(request(0, 0, two(0, 0)));
        assertThat(response.sessionId()).isZero();
        assertThat(partitions(response)).containsExactly(0);
    }

    @Test
    void withoutHeapAFetchIsAnsweredWithoutSessionUntilAnIdleOneGivesWay() {
        int idle = newSession();
        FullPools.leaveSpare(heap, 0);
        FetchResponse response = fetch(request(0, 0, two(0, 0)));
        assertThat(response.sessionId()).isZero();
        assertThat(partitions(response)).containsExactly(0);

        cluster.loop.advance(120_500);
        assertThat(fetch(request(0, 0, two(0, 0))).sessionId()).isPositive();
        assertError(fetch(request(idle, 1)), ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void theLeastRecentlyUsedSessionGivesWay() {
        int used = newSession();
        int idle = newSession();
        cluster.loop.advance(120_500);
        assertError(fetch(request(used, 1)), ErrorCode.NONE);

        newSession();

        assertError(fetch(request(idle, 1)), ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        assertError(fetch(request(used, 2)), ErrorCode.NONE);
    }

    @Test
    void withoutALimitOfSlotsThePoolBoundsEvenEmptySessions() {
        MemoryPool pool = MemoryPool.standalone(Pool.FETCH_SESSIONS, 1 << 20, cluster.loop::nanoTime);
        FetchSessions unlimited = new FetchSessions(Integer.MAX_VALUE, pool, cluster.loop, new SplittableRandom(1));
        handler = handler(unlimited);

        for (int i = 0; i < 2_000; i++) {
            fetch(request(0, 0));
        }

        assertThat(unlimited.size()).isBetween(1_001, 1_500);
    }

    @Test
    void abandonedSessionsEndAlthoughTheyFit() {
        FetchSessions unlimited = new FetchSessions(Integer.MAX_VALUE, heap, cluster.loop, new SplittableRandom(1));
        handler = handler(unlimited);
        newSession();
        newSession();
        cluster.loop.advance(300_500);
        int slow = newSession();
        assertThat(unlimited.size()).isEqualTo(3);

        cluster.loop.advance(300_500);
        newSession();

        assertThat(unlimited.size()).isEqualTo(2);
        assertError(fetch(request(slow, 1)), ErrorCode.NONE);
    }

    @Test
    void anImplicitSessionEndsWithItsConnectionAndGivesWayToARealOne() {
        fetch(request(0, -1, two(0, 0, 1)));
        assertThat(heap.usedBytes()).isPositive();
        handler.disconnected(client.connection());
        assertThat(heap.usedBytes()).isZero();

        fetch(request(0, -1, two(0, 0, 1)));
        FullPools.leaveSpare(heap, 0);
        newSession();
        long used = heap.usedBytes();
        assertThat(partitions(fetch(request(0, -1, two(0, 0, 1))))).containsExactly(0, 1);
        assertThat(heap.usedBytes()).isEqualTo(used);
    }

    @Test
    void aSessionThatOutgrowsTheHeapEndsAndFreesIt() {
        int session = fetch(request(0, 0, two(0, 0))).sessionId();
        long others = FullPools.exhaust(heap);
        assertError(fetch(request(session, 1, two(0, 0))), ErrorCode.NONE);
        assertError(fetch(request(session, 2, two(0, 1))), ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(heap.usedBytes()).isEqualTo(others);
    }

    @Test
    void aWaitingFetchTakesHeapAndWithoutAnyOnlyAnEmptyResponseWaits() {
        FetchRequest idle =
                request(0, -1, two(0, 0, 1)).minBytes(1).maxWaitMs(1000).build();
        CompletableFuture<FetchResponse> first = client.ask(handler, LATEST, idle);
        assertThat(heap.usedBytes()).isPositive();

        long others = FullPools.exhaust(heap);
        assertThat(client.ask(handler, LATEST, idle)).isDone();
        assertThat(client.responseDelays).containsExactly(1000);
        assertThat(first).isNotDone();

        cluster.produce(TWO, leader, Batches.of("a"));
        assertThat(client.ask(handler, LATEST, idle)).isDone();
        assertThat(client.responseDelays).as("records leave at once").hasSize(1);

        cluster.loop.advance(1000);
        assertThat(heap.usedBytes()).isEqualTo(others);
    }

    @Test
    void withoutHeapOnlyAFewLargeFetchesRunAndTheOthersAreThrottled() {
        String wide = "wide";
        int[] all = IntStream.range(0, 40).toArray();
        cluster.createTopic(wide, all.length, Map.of("follower.read", "linearizable"));
        image = cluster.image();
        FetchRequest.Topic topic = FetchRequest.Topic.builder()
                .topicId(TestCluster.topicId(wide))
                .partitions(two(0, all).partitions())
                .build();
        CompletableFuture<FetchResponse> opening =
                client.ask(handler, LATEST, request(0, 0, topic).build());
        cluster.await(opening::isDone);
        int session = opening.join().sessionId();

        // The sessions keep their room.
        MemoryPool ofFetches = MemoryPool.standalone(Pool.FETCHES, 1 << 30, cluster.loop::nanoTime);
        FullPools.exhaust(ofFetches);
        handler = handler(sessions, TestQuotas.NONE, ofFetches);
        // All arrive before the quorum confirms the first.
        List<CompletableFuture<FetchResponse>> running = new ArrayList<>();
        for (int i = 0; i < WaitingFetches.MAX_RUNNING_PAST_LIMIT; i++) {
            running.add(client.start(handler, LATEST, request(0, -1, topic).build()));
        }
        var full = client.start(handler, LATEST, request(0, 0, topic).build());
        var incremental = client.start(handler, LATEST, request(session, 1).build());
        var small = client.start(handler, LATEST, request(0, -1, two(0, 0)).build());
        cluster.await(() -> small.isDone() && running.stream().allMatch(CompletableFuture::isDone));

        assertThat(running)
                .allSatisfy(answer -> assertThat(partitions(answer.join())).hasSize(all.length));
        assertThat(partitions(small.join())).containsExactly(0);
        assertThat(List.of(full.join(), incremental.join())).allSatisfy(response -> {
            assertError(response, ErrorCode.NONE);
            assertThat(response.responses()).isEmpty();
            assertThat(response.throttleTimeMs()).isPositive();
        });
        assertThat(full.join().sessionId()).isZero();
        assertThat(incremental.join().sessionId()).isEqualTo(session);
        assertThat(sessions.size()).isOne();

        cluster.produce(wide, leader, Batches.of("a"));
        CompletableFuture<FetchResponse> later =
                client.ask(handler, LATEST, request(session, 2).build());
        cluster.await(later::isDone);
        assertThat(partitions(later.join())).containsExactly(0);
    }

    @Test
    void withoutMemoryAFetchIsThrottledAndTheNextOneGetsItsRecords() {
        int session = newSession();
        produce("a");
        client.setMemoryExhausted(true);
        FetchResponse throttled = fetch(request(session, 1));
        assertThat(throttled.responses()).isEmpty();
        assertThat(throttled.throttleTimeMs()).isPositive();

        client.setMemoryExhausted(false);
        assertThat(partitions(fetch(request(session, 2)))).containsExactly(0);
    }

    @Test
    void theSessionUnusedForLongestGivesWayAfterAWhile() {
        int first = newSession();
        cluster.loop.advance(1000);
        int second = newSession();
        cluster.loop.advance(119_500);
        assertThat(fetch(request(0, 0, two(0, 0))).sessionId()).isPositive();
        assertError(fetch(request(first, 1)), ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        assertError(fetch(request(second, 1)), ErrorCode.NONE);
    }

    @Test
    void aClientThatChangesFromNamesToIdsBeginsAnew() {
        FetchRequest byName = request(0, 0, two(0, 0)).build();
        int session = client.ask(handler, 12, byName).join().sessionId();
        assertError(fetch(request(session, 1)), ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR);
    }
}

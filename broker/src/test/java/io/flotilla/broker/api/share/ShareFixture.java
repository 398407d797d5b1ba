package io.flotilla.broker.api.share;

import static io.flotilla.broker.replica.TestMetadata.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.api.data.Partitions;
import io.flotilla.broker.api.data.WaitingFetches;
import io.flotilla.broker.config.GroupConfig;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.internaltopic.FeatureGate;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.quota.TestQuotas;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.request.TestClient;
import io.flotilla.broker.share.Acknowledgement;
import io.flotilla.broker.share.ShareMetrics;
import io.flotilla.broker.share.SharePartitions;
import io.flotilla.broker.share.ShareServices;
import io.flotilla.broker.share.deadletter.DeadLetter;
import io.flotilla.broker.share.deadletter.LetterRefusedException;
import io.flotilla.broker.sharestate.ShareKey;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MeasureLagResponse.Queue;
import io.flotilla.wire.message.ShareAcknowledgeRequest;
import io.flotilla.wire.message.ShareAcknowledgeResponse;
import io.flotilla.wire.message.ShareFetchRequest;
import io.flotilla.wire.message.ShareFetchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Members of one share group that read one real, replicated partition. */
abstract class ShareFixture {
    static final int MAX_SESSIONS = 5;
    static final int WAIT_MS = 500;
    static final int SLACK_MS = 20;
    static final ShareKey KEY = new ShareKey("group", new PartitionId(TestCluster.topicId(TOPIC), 0));

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    final MemoryPool heap = MemoryPool.standalone(Pool.SHARE_SESSIONS, 1 << 30, cluster.loop::nanoTime);
    final MemoryPool responses = MemoryPool.standalone(Pool.RESPONSES, 1 << 30, cluster.loop::nanoTime);
    final MemoryStateStore store = new MemoryStateStore();
    final ShareMetrics metrics = ShareMetrics.in(new Metrics());
    final Map<String, String> config = new HashMap<>(Map.of("share.auto.offset.reset", "earliest"));
    final List<DeadLetter> deadLetters = new ArrayList<>();
    final Set<String> deadLetterTopics = new HashSet<>();
    final Set<Long> refusedLetters = new HashSet<>();
    /** Committed settings that the brokers have not applied yet. */
    final Map<String, String> unseenConfig = new HashMap<>();

    boolean metadataUnreachable;
    boolean deadLettersFail;
    String failingTopic = "";
    int shareVersion = 1;
    int leader;

    private final Map<Integer, ShareRequests> brokers = new HashMap<>();
    private int members;

    @BeforeEach
    void findLeader() {
        leader = cluster.awaitLeader();
    }

    @AfterEach
    void letChunksExpire() {
        cluster.loop.advance(3_000);
        assertThat(responses.usedBytes()).isZero();
    }

    ShareRequests broker(int id) {
        return brokers.computeIfAbsent(id, absent -> {
            SharePartitions partitions = new SharePartitions(
                    new ShareServices(
                            store,
                            group -> GroupConfig.of(
                                            config, new ConfigLayers(new TreeMap<>(), new TreeMap<>(), new TreeMap<>()))
                                    .delivery(),
                            this::refreshMetadata,
                            (group, source, letters, topic, copy) -> writeDeadLetters(letters, topic),
                            cluster.loop,
                            cluster.loop,
                            responses,
                            metrics,
                            new LogThrottle(cluster.loop)),
                    heap);
            return new ShareRequests(
                    new FeatureGate(Feature.SHARE_GROUPS, 1, new Metadata(), id, 0, cluster.loop),
                    new Partitions(
                            new Metadata(),
                            cluster.broker(id).leaders(),
                            cluster.broker(id).replicas()),
                    partitions,
                    new ShareSessions(MAX_SESSIONS, heap, partitions::release));
        });
    }

    private CompletableFuture<Void> refreshMetadata() {
        if (metadataUnreachable) {
            return CompletableFuture.failedFuture(new IllegalStateException("no metadata leader"));
        }
        config.putAll(unseenConfig);
        return CompletableFuture.completedFuture(null);
    }

    private CompletionStage<Integer> writeDeadLetters(List<DeadLetter> letters, String topic) {
        if (deadLettersFail || topic.equals(failingTopic)) {
            return CompletableFuture.failedFuture(new IllegalStateException("no leader"));
        }
        if (letters.stream().anyMatch(letter -> refusedLetters.contains(letter.offset()))) {
            return CompletableFuture.failedFuture(new LetterRefusedException("too large"));
        }
        deadLetters.add(letters.get(0));
        deadLetterTopics.add(topic);
        return CompletableFuture.completedFuture(1);
    }

    private final class Metadata implements MetadataCache {
        @Override
        public MetadataImage image() {
            MetadataState state = new MetadataState();
            TopicInfo topic = cluster.image().topic(TOPIC);
            state.brokers = state.brokers.plusAll(cluster.image().brokers());
            state.topicsById = state.topicsById.plus(topic.id(), topic);
            state.incarnations = state.incarnations.plus(leader, 0L);
            state.features = FeatureLevels.INITIAL.with(Map.of(Feature.SHARE_GROUPS, shareVersion));
            return state.image();
        }

        @Override
        public void subscribe(Consumer<MetadataImage> listener) {
            throw new UnsupportedOperationException();
        }
    }

    /** Produces one batch of each size. */
    void produce(int... sizes) {
        for (int size : sizes) {
            cluster.produce(
                    leader,
                    Batches.of(IntStream.range(0, size).mapToObj(i -> "v").toArray(String[]::new)));
        }
    }

    Queue counts() {
        CompletableFuture<Queue> counts = broker(leader).partitions().count(cluster.replica(leader), KEY.groupId(), 0);
        cluster.await(counts::isDone);
        return counts.join();
    }

    /** Returns the acquired ranges as {@code first-last#deliveries}. */
    static List<String> ranges(CompletableFuture<ShareFetchResponse> answer) {
        assertThat(answer).isDone();
        assertThat(ErrorCode.of(answer.join().errorCode())).isEqualTo(ErrorCode.NONE);
        return answer.join().responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.acquiredRecords().stream())
                .map(range -> range.firstOffset() + "-" + range.lastOffset() + "#" + range.deliveryCount())
                .toList();
    }

    static ShareFetchResponse.Partition only(CompletableFuture<ShareFetchResponse> answer) {
        assertThat(answer).isDone();
        return answer.join().responses().get(0).partitions().get(0);
    }

    static ErrorCode error(CompletableFuture<ShareAcknowledgeResponse> answer) {
        assertThat(answer).isDone();
        ShareAcknowledgeResponse response = answer.join();
        return ErrorCode.of(
                response.errorCode() != 0
                        ? response.errorCode()
                        : response.responses().get(0).partitions().get(0).errorCode());
    }

    /** A consumer with a session on one broker. */
    final class Member {
        final String id = "member-" + members++;
        final TestClient client = new TestClient(cluster);
        final ShareRequests broker;
        int epoch;
        int maxRecords = 500;
        boolean recordLimit;

        Member() {
            this(leader);
        }

        Member(int brokerId) {
            broker = broker(brokerId);
        }

        ShareFetchRequest.Builder request(ShareFetchRequest.AcknowledgementBatch... acknowledgements) {
            return ShareFetchRequest.builder()
                    .groupId(KEY.groupId())
                    .memberId(id)
                    .shareSessionEpoch(epoch++)
                    .maxWaitMs(WAIT_MS)
                    .minBytes(1)
                    .maxRecords(maxRecords)
                    .shareAcquireMode((byte) (recordLimit ? 1 : 0))
                    .topics(List.of(new ShareFetchRequest.Topic(
                            KEY.partition().topicId(),
                            List.of(new ShareFetchRequest.Partition(0, List.of(acknowledgements))))));
        }

        CompletableFuture<ShareFetchResponse> send(ShareFetchRequest.Builder request) {
            return client.ask(
                    new ShareFetchHandler(broker, new WaitingFetches(heap), 1 << 20, TestQuotas.NONE, cluster.loop),
                    2,
                    request.build());
        }

        /** Fetches, and waits for the answer. */
        List<String> fetch() {
            CompletableFuture<ShareFetchResponse> answer = send(request());
            cluster.await(answer::isDone);
            return ranges(answer);
        }

        /** Fetches, and requires the answer after this time, give or take {@link #SLACK_MS}. */
        List<String> fetchDueIn(long millis) {
            long due = cluster.loop.millis() + millis;
            CompletableFuture<ShareFetchResponse> answer = send(request().maxWaitMs(60_000));
            cluster.loop.advance(due - SLACK_MS - cluster.loop.millis());
            assertThat(answer).as("before it is due").isNotDone();
            cluster.loop.advance(2 * SLACK_MS);
            return ranges(answer);
        }

        CompletableFuture<ShareAcknowledgeResponse> send(int sessionEpoch, long first, long last, Byte... types) {
            var batch = new ShareAcknowledgeRequest.AcknowledgementBatch(first, last, List.of(types));
            return client.ask(
                    new ShareAcknowledgeHandler(broker),
                    2,
                    ShareAcknowledgeRequest.builder()
                            .groupId(KEY.groupId())
                            .memberId(id)
                            .shareSessionEpoch(sessionEpoch)
                            .isRenewAck(List.of(types).equals(List.of((byte) 4)))
                            .topics(List.of(new ShareAcknowledgeRequest.Topic(
                                    KEY.partition().topicId(),
                                    List.of(new ShareAcknowledgeRequest.Partition(0, List.of(batch))))))
                            .build());
        }

        CompletableFuture<ShareAcknowledgeResponse> send(long first, long last, Acknowledgement.Type type) {
            return send(epoch++, first, last, (byte)
                    List.of(Acknowledgement.Type.values()).indexOf(type));
        }

        void acknowledge(long first, long last, Acknowledgement.Type type) {
            assertThat(error(send(first, last, type))).isEqualTo(ErrorCode.NONE);
        }

        void close() {
            assertThat(ranges(send(request().shareSessionEpoch(-1)))).isEmpty();
        }
    }
}

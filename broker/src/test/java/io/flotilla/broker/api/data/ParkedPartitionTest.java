package io.flotilla.broker.api.data;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestTransactions;
import io.flotilla.broker.request.TestClient;
import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.TransactionMarker;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** What must still reach a consumer of a partition that its fetches no longer visit. The image changes only where a test says so. */
@ParameterizedClass(name = "session {0}, other loop {1}")
@CsvSource({"true, false", "true, true", "false, false", "false, true"})
class ParkedPartitionTest extends FetchFixture {
    private final boolean hasSession;
    private final TestLoop loop;
    private final TestClient consumer;
    private MetadataImage image = cluster.image();
    private Acls acls = Acls.NONE.plus(new Acl(
            new ResourcePattern(ResourceType.TOPIC, true, TOPIC),
            Principal.group("readers"),
            "*",
            Operation.READ,
            true));
    private int aclChecks;
    private List<FetchRequest.Topic> named = List.of();
    private byte isolationLevel;
    private int sessionId;
    private int epoch;

    ParkedPartitionTest(boolean hasSession, boolean onOtherLoop) {
        this.hasSession = hasSession;
        this.loop = onOtherLoop ? new TestLoop() : cluster.loop;
        this.consumer = new TestClient(cluster, loop);
    }

    private void logIn(String group) {
        Authorizer authorizer = new Authorizer(Set.of(), false, this::countedAcls);
        Groups groups = Groups.of(List.of(group));
        Requester requester = new Requester(Principal.ANONYMOUS, groups, "127.0.0.1");
        consumer.authorize(groups, new Permissions(authorizer, requester, (operation, type, name, cause) -> {}));
    }

    private Acls countedAcls() {
        aclChecks++;
        return acls;
    }

    private FetchResponse open(int broker, FetchRequest.Topic... topics) {
        handler = TestClient.fetches(cluster, broker, true, () -> image);
        named = List.of(topics);
        logIn("readers");
        FetchResponse first = send(next().topics(named)).join();
        sessionId = first.sessionId();
        return first;
    }

    private void park(int broker, FetchRequest.Topic... topics) {
        FetchResponse first = open(broker, topics);
        assertThat(send(next())).isDone();
        aclChecks = 0;
        assertThat(send(next()).join().responses()).isEqualTo(hasSession ? List.of() : first.responses());
        assertThat(aclChecks).as("visits").isZero();
    }

    private FetchRequest.Builder next() {
        FetchRequest.Builder request = request().maxWaitMs(0).isolationLevel(isolationLevel);
        return hasSession ? request.sessionId(sessionId).sessionEpoch(epoch++) : request.topics(named);
    }

    private CompletableFuture<FetchResponse> send(FetchRequest.Builder request) {
        return consumer.ask(handler, LATEST, request.build());
    }

    private FetchResponse.Partition poll() {
        return only(send(next()));
    }

    /** Returns the answer to a fetch that waits while something happens. */
    private FetchResponse.Partition pollDuring(Runnable event) {
        CompletableFuture<FetchResponse> waiting = send(next().maxWaitMs(60_000));
        assertThat(waiting).isNotDone();
        event.run();
        consumer.run();
        return only(waiting);
    }

    @Test
    void aRecordIsSentUntilTheConsumerMovesPastIt() {
        park(leader, topic(TOPIC, from(0)));
        assertThat(records(pollDuring(() -> cluster.produce(leader, Batches.of("a")))))
                .containsExactly("0:a");
        assertThat(records(poll())).containsExactly("0:a");
    }

    @Test
    void aSeekReadsAgain() {
        cluster.produce(leader, Batches.of("a"));
        park(leader, topic(TOPIC, from(1)));
        assertThat(records(only(send(next().topics(List.of(topic(TOPIC, from(0))))))))
                .containsExactly("0:a");
    }

    @Test
    void aRevokedAclDeniesIt() {
        park(leader, topic(TOPIC, from(0)));
        acls = Acls.NONE;
        image = cluster.image();
        assertError(poll(), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        assertError(poll(), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void aLoginWithOtherGroupsDeniesIt() {
        park(leader, topic(TOPIC, from(0)));
        logIn("others");
        assertError(poll(), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void aNewLeaderFencesTheConsumer() {
        park(
                leader,
                topic(TOPIC, from(0).currentLeaderEpoch(cluster.replica(leader).term())));
        assertError(pollDuring(() -> cluster.transfer(leader, follower)), ErrorCode.FENCED_LEADER_EPOCH);
    }

    @Test
    void aFollowerThatLosesItsLeaderSendsTheConsumerAway() {
        park(follower, topic(TOPIC, from(0)));
        FetchResponse.Partition answer = pollDuring(() -> {
            cluster.cutOff(follower);
            cluster.await(() -> cluster.replica(follower).leaderId() < 0);
            loop.advance(1_000);
        });
        assertError(answer, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aDeletedTopicEndsTheWait() {
        park(leader, topic(TOPIC, from(0)));
        assertError(pollDuring(() -> cluster.deleteTopic(TOPIC)), ErrorCode.NOT_LEADER_OR_FOLLOWER);
        image = cluster.image();
        assertError(poll(), ErrorCode.UNKNOWN_TOPIC_ID);
    }

    @Test
    void aReplicaThatMovesAwayEndsTheWait() {
        park(follower, topic(TOPIC, from(0)));
        FetchResponse.Partition answer = pollDuring(() -> {
            cluster.reassign(leader, 6 - leader - follower);
            cluster.await(() -> cluster.replica(follower) == null);
        });
        assertError(answer, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aReplicaThatFailsEndsTheWait() {
        park(follower, topic(TOPIC, from(0)));
        assertError(pollDuring(() -> cluster.failReplica(follower)), ErrorCode.KAFKA_STORAGE_ERROR);
    }

    @Test
    void aTrimIsReported() {
        cluster.produce(leader, Batches.of("a"));
        park(leader, topic(TOPIC, from(1)));
        cluster.deleteRecords(leader, 1);
        assertThat(poll().logStartOffset()).isOne();
    }

    @Test
    void aTransactionMovesTheHighWatermarkAndThenTheLastStableOffset() {
        TestTransactions transactions = new TestTransactions(cluster);
        isolationLevel = 1;
        park(leader, topic(TOPIC, from(0)));
        transactions.write(7, 0, 0, "a");
        assertThat(poll().highWatermark()).isOne();
        FetchResponse.Partition answer = pollDuring(() -> {
            transactions.write(7, 0, 1, "b");
            transactions.end(new TransactionMarker(7, (short) 0, true, 3), 1);
        });
        assertThat(records(answer)).startsWith("0:a", "1:b");
        assertThat(answer.lastStableOffset()).isEqualTo(3);
    }

    @Test
    void anotherIsolationLevelReadsFurther() {
        new TestTransactions(cluster).write(7, 0, 0, "open");
        isolationLevel = 1;
        park(leader, topic(TOPIC, from(0)));
        isolationLevel = 0;
        assertThat(records(poll())).containsExactly("0:open");
    }

    @Test
    void aConsumerIsSentToItsZoneOnceTheReplicaThereIsBack() {
        park(leader, topic(TOPIC, from(0)));
        String rack = "rack-" + follower;
        cluster.kill(follower);
        cluster.loop.advance(1_000);
        assertThat(send(next().rackId(rack))).isDone();
        cluster.start(follower);
        cluster.loop.advance(5_000);
        assertThat(only(send(next().rackId(rack))).preferredReadReplica()).isEqualTo(follower);
    }

    @Test
    void aTopicThatBecomesLinearizableAsksTheLeaderEachTime() {
        park(follower, topic(TOPIC, from(0)));
        cluster.changeSettings(Map.of("follower.read", "linearizable"));
        assertThat(send(next())).isDone();
        assertThat(send(next())).isDone();
        cluster.loseMessages(follower, true);
        cluster.produce(leader, Batches.of("a"));
        cluster.loseMessages(follower, false);
        assertThat(cluster.replica(follower).highWatermark()).isZero();
        CompletableFuture<FetchResponse> answer = send(next());
        cluster.await(() -> {
            consumer.run();
            return answer.isDone();
        });
        assertThat(records(only(answer))).containsExactly("0:a");
    }

    @Test
    void partitionsThatALimitKeptOutGetTheirTurn() {
        String two = TOPIC + "2";
        cluster.createTopic(two, 2);
        image = cluster.image();
        park(leader, topic(two, from(0), from(0).partition(1)));
        cluster.produceTo(two, 1, leader, Batches.of("second"));
        cluster.produceTo(two, 0, leader, Batches.of("first"));
        assertThat(records(only(send(next().maxBytes(1))))).containsExactly("0:first");
        // A client without a session rotates its partitions itself.
        named = List.of(topic(two, from(0).partition(1), from(0)));
        assertThat(records(only(send(next().maxBytes(1))))).containsExactly("0:second");
    }

    @Test
    void aDroppedPartitionIsNotSentThoughItChanged() {
        String other = TOPIC + "2";
        cluster.createTopic(other, 1);
        image = cluster.image();
        FetchRequest.Topic dropped = topic(other, from(0));
        park(leader, dropped, topic(TOPIC, from(0)));
        cluster.produce(other, leader, Batches.of("dropped"));
        named = List.of(topic(TOPIC, from(0)));
        var forgotten = new FetchRequest.ForgottenTopic(other, dropped.topicId(), List.of(0));
        assertThat(send(next().forgottenTopicsData(List.of(forgotten)))).isDone();
        assertThat(records(pollDuring(() -> cluster.produce(leader, Batches.of("a")))))
                .containsExactly("0:a");
    }
}

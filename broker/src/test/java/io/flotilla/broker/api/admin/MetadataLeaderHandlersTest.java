package io.flotilla.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.api.internal.ProducerIdBlockHandler;
import io.flotilla.broker.api.internal.RegisterBrokerHandler;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.quota.TestQuotas;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.ProducerIdBlockRequest;
import io.flotilla.wire.message.RegisterBrokerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** What all handlers have in common that the metadata leader answers. */
class MetadataLeaderHandlersTest {
    private static final CreateTopicsRequest.Topic TOPIC = CreateTopicsRequest.Topic.builder()
            .name("t")
            .numPartitions(1)
            .replicationFactor((short) 1)
            .build();
    private static final CreateTopicsRequest CREATE =
            CreateTopicsRequest.builder().topics(List.of(TOPIC)).build();

    private final AdminFixture cluster = new AdminFixture();

    @Test
    void anAnswerWaitsForTheCommit() {
        cluster.log.holdCommits = true;
        CompletableFuture<CreateTopicsResponse> answer = new CreateTopicsHandler(
                        cluster.leader, cluster.elected, TestQuotas.NONE)
                .handle(cluster.context(7), CREATE);
        cluster.loop.run();
        assertThat(answer).isNotDone();
        assertThat(cluster.image().topic("t")).isNull();
        cluster.log.commit();
        cluster.loop.advance(10);
        assertThat(answer).isDone();
        assertThat(cluster.image().topic("t")).isNotNull();
    }

    @Test
    void anAnswerWaitsForTheNewLeaders() {
        NewLeaders newLeaders = new NewLeaders(cluster.view, cluster.loop);
        CompletableFuture<CreateTopicsResponse> answer =
                new CreateTopicsHandler(cluster.leader, newLeaders, TestQuotas.NONE).handle(cluster.context(7), CREATE);
        cluster.loop.run();
        assertThat(answer).isNotDone();
        cluster.leaders.set(new PartitionId(cluster.image().topic("t").id(), 0), 1, 1);
        cluster.loop.advance(10);
        assertThat(answer).isDone();
    }

    @Test
    void anAnswerWaitsAMomentForFollowersToBeInSync() {
        CreateTopicsHandler handler =
                new CreateTopicsHandler(cluster.leader, new NewLeaders(cluster.view, cluster.loop), TestQuotas.NONE);
        List<CompletableFuture<CreateTopicsResponse>> answers = new ArrayList<>();
        for (String name : List.of("healthy", "slow")) {
            CreateTopicsRequest.Topic topic = CreateTopicsRequest.Topic.builder()
                    .name(name)
                    .numPartitions(1)
                    .replicationFactor((short) 3)
                    .build();
            answers.add(handler.handle(
                    cluster.context(7),
                    CreateTopicsRequest.builder().topics(List.of(topic)).build()));
            cluster.loop.run();
            cluster.leaders.set(new PartitionId(cluster.image().topic(name).id(), 0), 1, 1, NodeSet.of(0, 1));
        }
        cluster.loop.advance(100);
        assertThat(answers).noneMatch(CompletableFuture::isDone);
        cluster.leaders.set(new PartitionId(cluster.image().topic("healthy").id(), 0), 1, 1, NodeSet.of(0, 1, 2));
        cluster.loop.advance(10);
        assertThat(answers).map(CompletableFuture::isDone).containsExactly(true, false);
        cluster.loop.advance(NewLeaders.MAX_IN_SYNC_WAIT_MS);
        assertThat(answers.get(1)).isDone();
    }

    @Test
    void theLeadersOfManyPartitionsAreNotWaitedFor() {
        NewLeaders newLeaders = new NewLeaders(cluster.view, cluster.loop);
        CreateTopicsHandler handler = new CreateTopicsHandler(cluster.leader, newLeaders, TestQuotas.NONE);
        List<CreateTopicsRequest.Topic> most = new ArrayList<>();
        for (int i = 0; i < NewLeaders.MOST_AWAITED; i++) {
            most.add(CreateTopicsRequest.Topic.builder()
                    .name("most" + i)
                    .numPartitions(1)
                    .replicationFactor((short) 1)
                    .build());
        }
        CompletableFuture<CreateTopicsResponse> awaited = handler.handle(
                cluster.context(7), CreateTopicsRequest.builder().topics(most).build());
        CreateTopicsRequest.Topic many = CreateTopicsRequest.Topic.builder()
                .name("many")
                .numPartitions(NewLeaders.MOST_AWAITED + 1)
                .replicationFactor((short) 1)
                .build();
        CompletableFuture<CreateTopicsResponse> answered = handler.handle(
                cluster.context(7),
                CreateTopicsRequest.builder().topics(List.of(many)).build());
        cluster.loop.advance(20);
        assertThat(awaited).isNotDone();
        assertThat(answered).isDone();
        assertThat(cluster.image().topic("many").partitions()).isEqualTo(NewLeaders.MOST_AWAITED + 1);
    }

    @Test
    void anAnswerWithoutNewLeadersComesWhenTimeIsUp() {
        NewLeaders newLeaders = new NewLeaders(cluster.view, cluster.loop);
        CreateTopicsRequest hurried = CreateTopicsRequest.builder()
                .topics(List.of(TOPIC))
                .timeoutMs(50)
                .build();
        CompletableFuture<CreateTopicsResponse> answer = new CreateTopicsHandler(
                        cluster.leader, newLeaders, TestQuotas.NONE)
                .handle(cluster.context(7), hurried);
        cluster.loop.advance(40);
        assertThat(answer).isNotDone();
        cluster.loop.advance(20);
        assertThat(answer).isDone();
    }

    @Test
    void whoDoesNotLeadSaysSo() {
        cluster.log.resign();
        assertThat(failure(new CreateTopicsHandler(cluster.leader, cluster.elected, TestQuotas.NONE)
                        .handle(cluster.context(7), CREATE)))
                .isEqualTo(ErrorCode.NOT_CONTROLLER);
    }

    @Test
    void whoLosesTheLeadMeanwhileSaysSo() {
        cluster.log.holdCommits = true;
        CompletableFuture<CreateTopicsResponse> answer = new CreateTopicsHandler(
                        cluster.leader, cluster.elected, TestQuotas.NONE)
                .handle(cluster.context(7), CREATE);
        cluster.loop.run();
        cluster.log.resign();
        assertThat(failure(answer)).isEqualTo(ErrorCode.NOT_CONTROLLER);
    }

    @Test
    void anotherLeaderGoesOnWhereThisOneStopped() {
        cluster.ask(new CreateTopicsHandler(cluster.leader, cluster.elected, TestQuotas.NONE), 7, CREATE);
        cluster.log.resign();
        cluster.log.lead();
        CreateTopicsResponse again =
                cluster.ask(new CreateTopicsHandler(cluster.leader, cluster.elected, TestQuotas.NONE), 7, CREATE);
        assertThat(ErrorCode.of(again.topics().get(0).errorCode())).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
    }

    @Test
    void aRequestTooLargeForOneBatchChangesNothing() {
        List<CreateTopicsRequest.Topic> many = new ArrayList<>();
        String padding = "x".repeat(230);
        for (int i = 0; i < 9_000; i++) {
            many.add(CreateTopicsRequest.Topic.builder()
                    .name(padding + i)
                    .numPartitions(1)
                    .replicationFactor((short) 1)
                    .build());
        }
        CreateTopicsResponse response = cluster.ask(
                new CreateTopicsHandler(cluster.leader, cluster.elected, TestQuotas.NONE),
                7,
                CreateTopicsRequest.builder().topics(many).build());
        assertThat(response.topics())
                .hasSize(9_000)
                .allSatisfy(topic -> assertThat(ErrorCode.of(topic.errorCode())).isEqualTo(ErrorCode.POLICY_VIOLATION));
        assertThat(cluster.image().topics()).isEmpty();
    }

    @Test
    void failuresCanBeSaidInEveryVersion() {
        check(new CreateTopicsHandler(cluster.leader, cluster.elected, TestQuotas.NONE), CREATE);
        check(
                new CreatePartitionsHandler(cluster.leader, cluster.elected, TestQuotas.NONE),
                CreatePartitionsRequest.builder()
                        .topics(List.of(new CreatePartitionsRequest.Topic("t", 2, null)))
                        .build());
        check(
                new AlterConfigsHandler(cluster.leader, cluster.sources, cluster.cordons, cluster.pauses),
                AlterConfigsRequest.builder()
                        .resources(List.of(new AlterConfigsRequest.Resource((byte) 2, "t", List.of())))
                        .build());
        check(
                new IncrementalAlterConfigsHandler(
                        cluster.leader, cluster.sources, cluster.cordons, cluster.pauses, cluster.loggers),
                IncrementalAlterConfigsRequest.builder()
                        .resources(List.of(new IncrementalAlterConfigsRequest.Resource((byte) 2, "t", List.of())))
                        .build());
        check(
                new DeleteTopicsHandler(cluster.leader, TestQuotas.NONE),
                DeleteTopicsRequest.builder().topicNames(List.of("t")).build());
        check(new ProducerIdBlockHandler(cluster.leader, cluster.loop), new ProducerIdBlockRequest(1));
        check(
                new RegisterBrokerHandler(cluster.leader),
                RegisterBrokerRequest.builder().build());
    }

    @Test
    void aFailedReassignmentNamesEveryPartitionAskedFor() {
        AlterPartitionReassignmentsRequest request = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic(
                        "t",
                        List.of(
                                new AlterPartitionReassignmentsRequest.Partition(0, List.of(1)),
                                new AlterPartitionReassignmentsRequest.Partition(2, null)))))
                .build();
        AlterPartitionReassignmentsHandler handler = new AlterPartitionReassignmentsHandler(cluster.leader);
        check(handler, request);
        short timedOut = ErrorCode.REQUEST_TIMED_OUT.code();
        assertThat(handler.error(cluster.context(1), request, ErrorCode.REQUEST_TIMED_OUT, "late")
                        .responses())
                .containsExactly(new AlterPartitionReassignmentsResponse.Topic(
                        "t",
                        List.of(
                                new AlterPartitionReassignmentsResponse.Partition(0, timedOut, "late"),
                                new AlterPartitionReassignmentsResponse.Partition(2, timedOut, "late"))));
    }

    private <Q extends ApiMessage, R extends ApiMessage> void check(Handler<Q, R> handler, Q request) {
        assertThat(handler.api().onController()).isTrue();
        for (int version = handler.api().lowestVersion();
                version <= handler.api().highestVersion();
                version++) {
            AdminFixture.assertWritable(
                    handler.error(cluster.context(version), request, ErrorCode.NOT_CONTROLLER, "elsewhere"),
                    (short) version);
        }
    }

    private static ErrorCode failure(CompletableFuture<?> answer) {
        try {
            answer.join();
            return ErrorCode.NONE;
        } catch (CompletionException e) {
            return ((ApiException) e.getCause()).error();
        }
    }
}

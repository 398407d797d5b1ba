package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.sharestate.DeliveryState;
import io.flotilla.broker.sharestate.StateRange;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterShareGroupOffsetsRequest;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import io.flotilla.wire.message.DeleteGroupsRequest;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.ShareFetchRequest;
import io.flotilla.wire.message.ShareFetchResponse;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which jobs a share group gets after it has moved to the standby. The source has five, and the group has finished three. */
class MirroredQueueTest extends MirrorScenario {
    private static final String GROUP = "workers";
    private static final byte DELETE = 4;
    private static final int ROUNDS_MS = 3_000;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private ScriptedSource source;

    MirroredQueueTest() {
        super(Map.of(
                "offsets.topic.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "mirror.sync.interval.ms", "500",
                "mirror.promotion.quiet.ms", "100"));
    }

    @BeforeEach
    void start() throws IOException {
        cluster.start(3);
        source = new ScriptedSource(cluster.world, cluster.network);
        source.versions.putAll(Map.of(ApiKey.LIST_GROUPS, 4, ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS, 0));
        IntStream.range(0, 5).forEach(job -> source.append(plain("job" + job)));
        source.queueStart = 3;
    }

    @Test
    void aFailoverDeliversTheWaitingJobs() {
        link("kafka");
        assertThat(jobsAfter(FAIL_OVER)).containsExactly(3L, 4L);
    }

    @Test
    void theStartNeverPassesJobsThatTheStandbyLacks() {
        source.highWatermarkLimit = 2;
        link("kafka");
        alter(1, "kafka", FAIL_OVER);
        awaitState(PROMOTED);
        produce(leader(STANDBY), plain("new"));
        // The link has never had all output, so no finished job is safe.
        assertThat(jobs()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aFailoverDeliversTheFinishedJobsWhoseOutputIsMissing() {
        finishAJobWhoseOutputLags();
        assertThat(repeats()).isOne();
        assertThat(jobsAfter(FAIL_OVER)).containsExactly(3L, 4L);
    }

    @Test
    void aNewMetadataLeaderKeepsTheSafeStart() {
        finishAJobWhoseOutputLags();
        STANDBY.forEach(broker -> cluster.broker(broker).kill());
        STANDBY.forEach(broker -> cluster.broker(broker).start());
        awaitState(COPYING);
        cluster.run(3 * ROUNDS_MS);
        assertThat(repeats()).isOne();
        assertThat(jobsAfter(FAIL_OVER)).containsExactly(3L, 4L);
    }

    @Test
    void theStartFollowsOnceTheOutputIsCopied() {
        finishAJobWhoseOutputLags();
        source.highWatermarkLimit = Long.MAX_VALUE;
        cluster.run(ROUNDS_MS);
        assertThat(repeats()).isZero();
        assertThat(jobsAfter(FAIL_OVER)).containsExactly(4L, 5L);
    }

    @Test
    void aFailoverWithTheNewestOffsetsRepeatsNoFinishedJob() {
        finishAJobWhoseOutputLags();
        assertThat(jobsAfterTheNewestFailover()).containsExactly(4L);
    }

    @Test
    void aPromotionKeepsTheFinishedJobsAndTheDeliveryCounts() {
        source.queueStart = 0;
        source.queueRanges = List.of(new StateRange(0, 0, DeliveryState.AVAILABLE, 2), finished(1, 3));
        link("kafka");
        assertThat(hazards()).isEmpty();
        alter(1, "kafka", PROMOTE);
        awaitState(PROMOTED);
        assertThat(acquire()
                        .map(range -> range.firstOffset() + "-" + range.lastOffset() + " x" + range.deliveryCount()))
                .containsExactly("0-0 x3", "4-4 x1");
    }

    @Test
    void aFailoverRepeatsOnlyTheJobsBehindAWaitingOneWhoseOutputIsMissing() {
        finishJobsBehindAWaitingOne();
        assertThat(repeats()).isEqualTo(2);
        assertThat(jobsAfter(FAIL_OVER)).containsExactly(0L, 3L, 4L);
    }

    @Test
    void theNewestStateNeverCoversJobsThatTheStandbyLacks() {
        finishJobsBehindAWaitingOne();
        assertThat(jobsAfterTheNewestFailover()).containsExactly(0L);
        produce(leader(STANDBY), plain("new"));
        assertThat(jobs()).contains(5L);
    }

    @Test
    void aSeekAtTheSourceRevivesTheFinishedJobsHere() {
        finishJobsBehindAWaitingOne();
        source.queueRanges = List.of();
        cluster.run(ROUNDS_MS);
        assertThat(jobsAfter(FAIL_OVER)).containsExactly(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    void aSourceThatTellsOnlyStartOffsetsGetsAWarningUntilTheQueueIsEmpty() {
        source.queueStart = 1;
        link("kafka");
        assertThat(hazards()).singleElement().asString().contains("workers may repeat finished jobs here", "up to 4,");
        source.queueStart = 5;
        cluster.run(ROUNDS_MS);
        assertThat(hazards()).isEmpty();
    }

    @Test
    void theLargestWindowFitsTwice() {
        long waiting = 10_000;
        IntStream.range(0, 20)
                .forEach(batch ->
                        source.append(plain(Collections.nCopies(1_000, "j").toArray(String[]::new))));
        source.queueStart = 0;
        source.queueRanges = LongStream.range(0, 2 * waiting)
                .mapToObj(
                        job -> job % 2 == 0 ? new StateRange(job, job, DeliveryState.AVAILABLE, 1) : finished(job, job))
                .toList();
        link("kafka");
        source.highWatermarkLimit = source.end;
        source.append(plain("result"));
        source.queueRanges = Stream.concat(source.queueRanges.stream(), Stream.of(finished(2 * waiting, 2 * waiting)))
                .toList();
        cluster.run(ROUNDS_MS);
        assertThat(repeats()).isOne();
    }

    @Test
    void theLinkAsksAgainForTheGroupsThatDidNotFitAResponse() {
        source.queues = List.of("first", "second", GROUP);
        link("kafka");
        assertThat(jobsAfter(PROMOTE)).containsExactly(3L, 4L);
    }

    /** Job 0 waits. The standby has the output of jobs 1 and 2, but lacks that of 3 and 4, and all of job 5. */
    private void finishJobsBehindAWaitingOne() {
        source.queueStart = 0;
        source.queueRanges = List.of(finished(1, 2));
        link("kafka");
        source.highWatermarkLimit = source.end;
        source.append(plain("job5"));
        source.queueRanges = List.of(finished(1, 5));
        cluster.run(ROUNDS_MS);
    }

    private static StateRange finished(long first, long last) {
        return new StateRange(first, last, DeliveryState.ARCHIVED, 0);
    }

    /** The source has one partition, so the result follows the jobs. Its fetches leave the result out. */
    private void finishAJobWhoseOutputLags() {
        link("kafka");
        source.highWatermarkLimit = source.end;
        source.append(plain("result3"));
        source.queueStart = 4;
        cluster.run(ROUNDS_MS);
    }

    @Test
    void aNewLinkWarnsOfAGroupThatThisClusterHasUsed() {
        link("kafka");
        AlterMirrorRequest create = AlterMirrorRequest.builder()
                .link("kafka")
                .topics("t")
                .groups(".*")
                .dryRun(true)
                .build();
        alter(1, "kafka", DELETE);
        assertThat(ask(1, create).warnings()).noneMatch(warning -> warning.contains("old offsets"));

        seek(coordinator(1), 1);
        assertThat(ask(1, create).warnings())
                .anyMatch(warning ->
                        warning.contains("keep their old offsets here, and would skip or repeat records: workers"));
    }

    @Test
    void aPromotionWaitsForTheLastStart() {
        link("kafka");
        source.queueStart = 4;
        source.queueError = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
        alter(1, "kafka", PROMOTE);
        cluster.run(ROUNDS_MS);
        assertThat(notices()).contains("waits for the offsets of groups: group workers");

        source.queueError = ErrorCode.NONE;
        awaitState(PROMOTED);
        assertThat(jobs()).containsExactly(4L);
    }

    @Test
    void aGroupWithoutAStoredStartGetsTheJobsThatCameAfterTheMirrorCaughtUp() {
        source.queueStart = -1;
        link("kafka");
        source.append(plain("waiting"));
        cluster.run(ROUNDS_MS);
        assertThat(jobsAfter(FAIL_OVER)).containsExactly(5L);
    }

    @Test
    void aSeekHereStandsUntilTheGroupIsDeletedHere() {
        link("kafka");
        seek(coordinator(1), 1);
        cluster.run(ROUNDS_MS);
        assertThat(notices()).contains("a member or a seek in this cluster in t");
        assertThat(jobs()).containsExactly(1L, 2L, 3L, 4L);

        ask(coordinator(1), new DeleteGroupsRequest(List.of(GROUP)));
        cluster.run(ROUNDS_MS);
        assertThat(notices()).doesNotContain("seek");
        changeLeader();
        assertThat(jobsAfter(FAIL_OVER)).containsExactly(3L, 4L);
    }

    @Test
    void aSourceThatDeniesOrLacksTheRequestIsReportedAndStopsNothing() {
        source.queueError = ErrorCode.GROUP_AUTHORIZATION_FAILED;
        link("kafka");
        assertThat(notices()).contains("may skip or repeat jobs", "grant it DESCRIBE on the group");

        source.versions.remove(ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS);
        source.disconnect();
        cluster.run(ROUNDS_MS);
        assertThat(notices()).contains("may skip or repeat jobs", "DescribeShareGroupOffsets");
        alter(1, "kafka", PROMOTE);
        assertThat(awaitState(PROMOTED).promotedAt()).isEqualTo(5);
    }

    @Test
    void aGroupStaysLeftBehindUntilTheLinkReadsItAgain() {
        source.queueStart = 5;
        source.queueError = ErrorCode.GROUP_AUTHORIZATION_FAILED;
        link("kafka");

        source.queueError = ErrorCode.COORDINATOR_NOT_AVAILABLE;
        cluster.run(ROUNDS_MS);
        assertThat(hazards()).singleElement().asString().contains("workers would start here without a position");

        source.queueError = ErrorCode.NONE;
        cluster.run(ROUNDS_MS);
        assertThat(hazards()).isEmpty();
    }

    @Test
    void aCopiedGroupFollowsTheSourcesSettingsUntilAMemberJoinsHere() {
        startOld();
        create(OLD, "t");
        produce(leader(List.of(OLD)), plain("finished", "waiting"));
        seek(coordinator(OLD), 1);
        link("old");
        limitDeliveries("3");
        assertThat(cluster.image(1).groupConfigs(GROUP)).containsValue("3");
        assertThat(jobs()).containsExactly(1L);

        ask(coordinator(1), new ShareGroupHeartbeatRequest(GROUP, "a", 0, null, List.of("t")));
        limitDeliveries("4");
        assertThat(cluster.image(1).groupConfigs(GROUP)).containsValue("3");
    }

    private void limitDeliveries(String limit) {
        ask(OLD, ConfigRequests.group(GROUP, Map.of("share.delivery.count.limit", limit)));
        cluster.run(ROUNDS_MS);
    }

    private void link(String name) {
        alter(
                1,
                AlterMirrorRequest.builder().link(name).topics("t").groups(".*").build());
        awaitState(COPYING);
        cluster.run(ROUNDS_MS);
    }

    private int coordinator(int broker) {
        var find =
                FindCoordinatorRequest.builder().coordinatorKeys(List.of(GROUP)).build();
        ask(broker, find);
        cluster.run(ROUNDS_MS);
        return ask(broker, find).coordinators().get(0).nodeId();
    }

    private void seek(int coordinator, long offset) {
        var topic = new AlterShareGroupOffsetsRequest.Topic(
                "t", List.of(new AlterShareGroupOffsetsRequest.Partition(0, offset)));
        assertThat(ask(coordinator, new AlterShareGroupOffsetsRequest(GROUP, List.of(topic)))
                        .errorCode())
                .isZero();
    }

    private String notices() {
        return links().flatMap(link -> link.notices().stream())
                .map(DescribeMirrorsResponse.Notice::reason)
                .toList()
                .toString();
    }

    private List<String> hazards() {
        return links().flatMap(link -> link.hazards().stream())
                .map(DescribeMirrorsResponse.Hazard::message)
                .toList();
    }

    /** Returns how many finished jobs a failover would deliver again. */
    private long repeats() {
        return links().flatMap(link -> link.groups().stream())
                .flatMap(group -> group.rewinds().stream())
                .mapToLong(rewind -> rewind.offset() - rewind.safeOffset())
                .sum();
    }

    private Stream<DescribeMirrorsResponse.Link> links() {
        return STANDBY.stream().flatMap(broker -> ask(broker, new DescribeMirrorsRequest(null, true)).links().stream());
    }

    private List<Long> jobsAfterTheNewestFailover() {
        alter(
                1,
                AlterMirrorRequest.builder()
                        .link("kafka")
                        .action(FAIL_OVER)
                        .newestOffsets(true)
                        .build());
        awaitState(PROMOTED);
        return jobs();
    }

    private List<Long> jobsAfter(byte action) {
        alter(1, "kafka", action);
        awaitState(PROMOTED);
        return jobs();
    }

    private List<Long> jobs() {
        return acquire()
                .flatMap(range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                        .boxed())
                .toList();
    }

    private Stream<ShareFetchResponse.AcquiredRecords> acquire() {
        var topic = new ShareFetchRequest.Topic(
                cluster.image(1).topic("t").id(), List.of(new ShareFetchRequest.Partition(0, List.of())));
        var request = ShareFetchRequest.builder()
                .groupId(GROUP)
                .memberId("a")
                .maxWaitMs(5_000)
                .maxBytes(1 << 20)
                .maxRecords(10)
                .batchSize(10)
                .topics(List.of(topic))
                .build();
        return ask(leader(STANDBY), request).responses().stream()
                .flatMap(each -> each.partitions().stream())
                .flatMap(partition -> partition.acquiredRecords().stream());
    }

    private <R extends ApiMessage> R ask(int broker, ApiRequest<R> request) {
        int version = ApiKey.of(request.apiKey()).orElseThrow().highestVersion();
        return cluster.await(cluster.call(broker, request, version, request.responseType(), answer -> answer));
    }
}

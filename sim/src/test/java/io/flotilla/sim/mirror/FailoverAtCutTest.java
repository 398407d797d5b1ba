package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.replica.Replica;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.DeleteRecordsRequest;
import io.flotilla.wire.message.DeleteRecordsResponse;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The standby follows the cuts of broker 4, whose log the test writes directly. */
class FailoverAtCutTest extends MirrorScenario {
    @BeforeEach
    void follow() {
        cluster.start(3);
        startOld();
        create(OLD, "t");
        write(plain("plain"));
        alter(1, "old", CREATE);
        cluster.runUntil(() -> mirror("t") != null && mirror("t").hasReachedCut());
    }

    private MirrorTopic mirror(String name) {
        var image = cluster.image(leader(STANDBY));
        return image.topic(name) == null
                ? null
                : image.mirrors().topic(image.topic(name).id());
    }

    private void write(ByteBuf... batches) {
        Replica source = replica(leader(List.of(OLD)));
        for (ByteBuf batch : batches) {
            cluster.await(source.loop().call(() -> source.append(batch)));
        }
    }

    private void awaitVisible(long offset) {
        cluster.runUntil(() -> replica(leader(STANDBY)).highWatermark() == offset);
    }

    /** The cut has the first transaction, and the copy also the second. */
    private void copyBeyondACut() {
        write(transactional(7, 0, "first"), marker(7, true));
        awaitVisible(3);
        write(transactional(7, 1, "second"), marker(7, true));
        assertThat(awaitCopied(5).cutEnd()).isEqualTo(3);
    }

    private AlterMirrorResponse failOver(boolean newestRecords) {
        AlterMirrorRequest request = AlterMirrorRequest.builder()
                .link("old")
                .action(FAIL_OVER)
                .newestRecords(newestRecords)
                .build();
        return cluster.await(cluster.call(1, request, 0, AlterMirrorResponse.class, answer -> answer));
    }

    private void runSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.run(1_000);
        }
    }

    private void trimSource(long offset) {
        var topic = new DeleteRecordsRequest.Topic("t", List.of(new DeleteRecordsRequest.Partition(0, offset)));
        cluster.await(cluster.call(
                OLD,
                new DeleteRecordsRequest(List.of(topic), 5_000),
                2,
                DeleteRecordsResponse.class,
                answer -> answer));
    }

    @Test
    void aFailoverEndsAtTheCutAndTheOldPrimaryCannotContinueIt() {
        copyBeyondACut();
        assertThat(replica(leader(STANDBY)).highWatermark()).isEqualTo(3);
        cluster.broker(OLD).kill();
        int only = leader(STANDBY);
        cluster.broker(only).losePower();
        cluster.broker(only).start();
        cluster.runUntil(cluster.broker(only)::isReady);

        alter(1, "old", FAIL_OVER);
        assertThat(awaitState(PROMOTED).promotedAt()).isEqualTo(3);
        produce(leader(STANDBY), plain("local"));
        assertThat(readCommitted(leader(STANDBY))).containsExactly("0=plain", "1=first", "5=local");

        cluster.broker(OLD).start();
        cluster.runUntil(cluster.broker(OLD)::isReady);
        alter(OLD, "back", CREATE);
        assertThat(cluster.image(OLD).mirrors().topics()).isEmpty();
    }

    @Test
    void theNewestRecordsStayOnRequest() {
        copyBeyondACut();
        assertThat(failOver(true).errorCode()).isZero();
        assertThat(awaitState(PROMOTED).promotedAt()).isEqualTo(5);
        assertThat(readCommitted(leader(STANDBY))).containsExactly("0=plain", "1=first", "3=second");
    }

    @Test
    void aSourceWithoutTransactionsGivesOneCutAndLosesNothing() {
        MirrorTopic before = mirror("t");
        write(plain("later"));
        awaitCopied(2);
        assertThat(replica(leader(STANDBY)).highWatermark()).isEqualTo(2);
        cluster.run(20_000);
        assertThat(mirror("t")).isEqualTo(before);

        alter(1, "old", FAIL_OVER);
        assertThat(awaitState(PROMOTED).promotedAt()).isEqualTo(2);
    }

    @Test
    void aHoldEndsOnceTransactionsDo() {
        copyBeyondACut();
        runSeconds(70);
        write(plain("later"));
        assertThat(awaitCopied(6).heldOffset()).isEqualTo(-1);
    }

    @Test
    void aTopicThatIsNewerThanTheCutNeedsNoOther() {
        alter(
                1,
                AlterMirrorRequest.builder()
                        .link("old")
                        .action(UPDATE)
                        .topics("t|new")
                        .build());
        create(OLD, "new");
        cluster.runUntil(() -> mirror("new") != null);
        assertThat(mirror("new").hasReachedCut()).isTrue();
    }

    @Test
    void theCutOutlastsRecordsThatTheSourceDeletesBeforeTheyAreCopied() {
        copyBeyondACut();
        alter(1, "old", PAUSE);
        awaitState(PAUSED);
        write(transactional(7, 2, "lost"), marker(7, true), transactional(7, 3, "third"), marker(7, true));
        trimSource(7);
        alter(1, "old", RESUME);
        awaitCopied(9);
        cluster.broker(OLD).kill();

        alter(1, "old", FAIL_OVER);
        awaitState(PROMOTED);
        assertThat(readCommitted(leader(STANDBY)))
                .startsWith("0=plain", "1=first")
                .doesNotContain("7=third");
    }

    @Test
    void aLaterCutFollowsTheTrim() {
        copyBeyondACut();
        awaitVisible(5);
        trimSource(3);
        cluster.runUntil(() -> replica(leader(STANDBY)).logStartOffset() == 3);
    }

    @Test
    void cutsGoOnIfTheStandbysRetentionIsAheadOfTheSources() {
        copyBeyondACut();
        Replica standby = replica(leader(STANDBY));
        standby.loop().execute(() -> standby.log().retention().advanceLogStart(1));
        write(transactional(7, 2, "third"), marker(7, true));
        awaitVisible(7);
    }

    @Test
    void anOlderTopicThatIsNewToTheLinkMayLackItsPartsOfTransactions() {
        create(OLD, "older");
        copyBeyondACut();
        alter(
                1,
                AlterMirrorRequest.builder()
                        .link("old")
                        .action(UPDATE)
                        .topics("t|older")
                        .build());
        cluster.runUntil(() -> mirror("older") != null);
        cluster.broker(OLD).kill();
        assertThat(failOver(false).errorMessage()).contains("no cut for older");
    }

    @Test
    @Tag("ci")
    void aLinkThatReachesNoCutReleasesItsRecordsAndAFailoverNeedsAChoice() {
        copyBeyondACut();
        alter(
                1,
                AlterMirrorRequest.builder()
                        .link("old")
                        .action(UPDATE)
                        .bytesPerSecond(1_000)
                        .build());
        for (int i = 0; i < 40; i++) {
            write(plain("x".repeat(100_000)));
        }
        runSeconds(14 * 60);
        assertThat(mirror("t").hasReachedCut()).isTrue();
        assertThat(hazards()).contains("no_cut");
        assertThat(replica(leader(STANDBY)).highWatermark()).isEqualTo(3);

        runSeconds(6 * 60);
        assertThat(replica(leader(STANDBY)).highWatermark()).isGreaterThan(5);
        assertThat(hazards()).contains("no_cut");
        assertThat(failOver(false).errorMessage()).contains("could split transactions", "--newest-records");
        assertThat(failOver(true).errorCode()).isZero();
    }

    private List<String> hazards() {
        return STANDBY.stream()
                .map(broker -> cluster.await(cluster.call(
                        broker,
                        DescribeMirrorsRequest.builder().build(),
                        0,
                        DescribeMirrorsResponse.class,
                        answer -> answer)))
                .flatMap(response -> response.links().getFirst().hazards().stream())
                .map(DescribeMirrorsResponse.Hazard::kind)
                .toList();
    }
}

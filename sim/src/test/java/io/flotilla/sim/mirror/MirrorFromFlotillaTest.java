package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Broker 4 is a cluster of its own. The standby mirrors it and takes over; then broker 4 mirrors the standby. */
class MirrorFromFlotillaTest extends MirrorScenario {
    @BeforeEach
    void failOver() {
        cluster.start(3);
        startOld();
        create(OLD, "t");
        produce(leader(List.of(OLD)), idempotent(7, 0, "a"));
        alter(1, "old", CREATE);
        awaitCopied(1);
        cluster.broker(OLD).kill();
        awaitState(UNAVAILABLE);
        cluster.broker(OLD).start();
        int only = leader(STANDBY);
        cluster.broker(only).losePower();
        cluster.broker(only).start();
        produce(leader(List.of(OLD)), idempotent(7, 1, "b"));
        awaitCopied(2);
        alter(1, "old", FAIL_OVER);
        assertThat(awaitState(PROMOTED).promotedEpoch()).isEqualTo(replica(OLD).term());
        assertThat(produce(leader(STANDBY), idempotent(7, 0, "c")).baseOffset()).isEqualTo(2);
        cluster.run(3_000);
    }

    @Test
    void theOldClusterMirrorsBackAndTakesOverAgain() {
        alter(OLD, "back", CREATE);
        awaitReport(List.of(OLD), report -> report.copiedOffset() == 3);
        assertThat(produce(OLD, plain("refused")).errorMessage()).contains("read-only mirror");
        alter(OLD, "back", PROMOTE);
        awaitReport(List.of(OLD), report -> report.state() == PROMOTED);
        produce(OLD, idempotent(7, 0, "d"));
        assertThat(readCommitted(OLD)).containsExactly("0=a", "1=b", "2=c", "3=d");
    }

    @Test
    void anAdoptedLogReachesCutsAndKeepsItsOwnRecords() {
        alter(OLD, "back", CREATE);
        awaitReport(List.of(OLD), report -> report.minCutOffset() >= 0);
        Replica source = replica(leader(STANDBY));
        for (var batch : List.of(transactional(8, 0, "d"), marker(8, true))) {
            cluster.await(source.loop().call(() -> source.append(batch)));
        }
        awaitReport(List.of(OLD), report -> report.heldOffset() == 5);

        alter(OLD, "back", PROMOTE);

        awaitReport(List.of(OLD), report -> report.state() == PROMOTED);
        assertThat(readCommitted(OLD)).containsExactly("0=a", "1=b", "2=c", "3=d");
    }

    @Test
    @Tag("full")
    void aLogWithTheSameEndButOtherRecordsIsNotAdopted() {
        cluster.broker(OLD).kill();
        cluster.broker(OLD).disk().lose("t-0");
        cluster.broker(OLD).start();
        cluster.runUntil(cluster.broker(OLD)::isReady);
        forceRecovery(OLD);
        produce(leader(List.of(OLD)), plain("x", "y"));

        alter(OLD, "back", CREATE);
        DescribeMirrorsResponse.Partition report = awaitReport(List.of(OLD), each -> each.state() == STOPPED);
        assertThat(report.cause()).isEqualTo("diverged");
        assertThat(report.problem()).contains("ends at offset 2", "lost and replaced");
        assertThat(readCommitted(OLD)).containsExactly("0=x", "1=y");
    }

    @Test
    @Tag("full")
    void aRecordThatRacesWithTheAdoptionIsKeptAndStopsTheCopy() {
        Replica metadata = cluster.broker(OLD).broker().replicas().metadata();
        long before = metadata.logEndOffset();
        AlterMirrorRequest create =
                AlterMirrorRequest.builder().link("back").topics("t").build();
        var created = cluster.call(OLD, create, 0, AlterMirrorResponse.class, AlterMirrorResponse::errorCode);
        // The link's record and the topic's.
        cluster.runUntil(() -> metadata.logEndOffset() >= before + 2);
        Replica old = replica(OLD);
        old.loop()
                .execute(() ->
                        old.writes().produce(plain("only here"), Acks.MAJORITY, Long.MAX_VALUE / 2, result -> {}));
        assertThat(cluster.await(created)).isZero();
        DescribeMirrorsResponse.Partition report = awaitReport(List.of(OLD), each -> each.state() == STOPPED);
        assertThat(report.cause()).isEqualTo("longer-than-source");
        assertThat(report.problem()).contains("holds 1 record that", "offset 2");
        assertThat(readCommitted(OLD)).containsExactly("0=a", "1=b", "2=only here");
    }
}

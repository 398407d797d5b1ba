package io.flotilla.broker.api.share;

import static io.flotilla.broker.share.Acknowledgement.Type.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When new records first go out under {@code share.delivery.delay.ms}. Times are virtual. */
final class DeliveryDelayTest extends ShareFixture {
    private static final String DELAY = "share.delivery.delay.ms";
    private static final int DELAY_MS = 10_500;
    private static final int AHEAD_MS = 3_000_000;

    @BeforeEach
    void setDelay() {
        config.put(DELAY, String.valueOf(DELAY_MS));
        cluster.loop.advance(DELAY_MS);
    }

    /** Produces a record of this age, and returns when it is due by its timestamp. */
    private long produceAged(long ageMs) {
        long timestamp = cluster.loop.millis() - ageMs;
        cluster.produce(leader, Batches.at(timestamp, "v"));
        return timestamp + DELAY_MS;
    }

    @Test
    void eachBatchGoesOutWhenItIsOldEnoughAndARedeliveryPassesIt() {
        produceAged(DELAY_MS);
        long second = produceAged(300);
        long third = produceAged(0);
        Member member = new Member();
        assertThat(member.fetch()).containsExactly("0-0#1");
        assertThat(counts().delayed()).isEqualTo(2);
        member.acknowledge(0, 0, RELEASE);
        assertThat(member.fetch()).containsExactly("0-0#2");
        assertThat(member.fetchDueIn(second - cluster.loop.millis())).containsExactly("1-1#1");
        assertThat(member.fetchDueIn(third - cluster.loop.millis())).containsExactly("2-2#1");
    }

    @Test
    void aNewLeaderKeepsTheTime() {
        long due = produceAged(0);
        assertThat(new Member().fetch()).isEmpty();
        Member member = new Member(cluster.depose(leader));
        assertThat(member.fetchDueIn(due - cluster.loop.millis())).containsExactly("0-0#1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void batchesFromTheFutureOrWithoutATimestampWaitFromTheirArrival(boolean future) {
        long timestamp = future ? cluster.loop.millis() + AHEAD_MS : -1;
        Member member = new Member();
        cluster.produce(leader, Batches.at(timestamp, "v"));
        long due = cluster.loop.millis() + DELAY_MS;
        assertThat(member.fetch()).isEmpty();
        cluster.produce(leader, Batches.at(timestamp, "v"));
        long nextDue = cluster.loop.millis() + DELAY_MS;
        assertThat(member.fetchDueIn(due - cluster.loop.millis())).containsExactly("0-0#1");
        assertThat(member.fetchDueIn(nextDue - cluster.loop.millis())).containsExactly("1-1#1");
    }

    @Test
    void anUnusedPartitionRemembersTheArrivals() {
        produceAged(-AHEAD_MS);
        assertThat(new Member().fetch()).isEmpty();
        cluster.loop.advance(300_000);
        assertThat(new Member().fetch()).containsExactly("0-0#1");
    }

    @Test
    void removingTheDelayFreesAWithheldBatch() {
        produceAged(0);
        Member member = new Member();
        assertThat(member.fetch()).isEmpty();
        config.remove(DELAY);
        cluster.loop.advance(1_000);
        assertThat(member.fetch()).containsExactly("0-0#1");
    }

    @Test
    void aDeletedBatchHoldsUpNothing() {
        produceAged(0);
        produceAged(DELAY_MS);
        Member member = new Member();
        assertThat(member.fetch()).isEmpty();
        cluster.deleteRecords(leader, 1);
        assertThat(member.fetch()).containsExactly("1-1#1");
    }

    @Test
    void delayedRecordsAreCountedWithoutAMember() {
        produceAged(DELAY_MS);
        produceAged(0);
        assertThat(counts().delayed()).isEqualTo(1);
        cluster.loop.advance(DELAY_MS);
        assertThat(counts().delayed()).isZero();
    }

    @Test
    void aDelayIsReportedOnlyIfRetentionWouldNotWaitForIt() {
        assertThat(counts().retentionTooShort()).isFalse();
        config.put(DELAY, String.valueOf(cluster.replica(leader).config().retentionMs()));
        assertThat(counts().retentionTooShort()).isFalse();
        cluster.changeSettings(Map.of("retention.hold.ms", "0"));
        assertThat(counts().retentionTooShort()).isTrue();
    }
}

package io.flotilla.broker.api.share;

import static io.flotilla.broker.replica.TestCluster.TOPIC;
import static io.flotilla.broker.share.Acknowledgement.Type.REJECT;
import static io.flotilla.broker.share.Acknowledgement.Type.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.TrimLock;
import io.flotilla.broker.share.deadletter.DeadLetter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What becomes of rejected records in a group that names no dead-letter topic. */
final class RejectedJobsTest extends ShareFixture {
    private static final String COPIES = "__dlq." + TOPIC + "..group";
    private static final String REJECTIONS = "__rej." + TOPIC + "..group";

    @BeforeEach
    void lowerLimits() {
        config.put("share.delivery.count.limit", "2");
        config.put("share.partition.max.record.locks", "100");
    }

    private Member exhaustOneAndRejectOne() {
        produce(1);
        Member member = new Member();
        for (int delivery = 1; delivery <= 2; delivery++) {
            assertThat(member.fetch()).containsExactly("0-0#" + delivery);
            member.acknowledge(0, 0, RELEASE);
        }
        reject(member, 1, 1);
        return member;
    }

    private void reject(Member member, int first, int last) {
        produce(last - first + 1);
        assertThat(member.fetch()).containsExactly(first + "-" + last + "#1");
        member.acknowledge(first, last, REJECT);
    }

    @Test
    void theyPassTheLettersThatWait() {
        failingTopic = COPIES;
        exhaustOneAndRejectOne();

        cluster.loop.advance(120_000);

        assertThat(deadLetters).containsExactly(new DeadLetter(1, 1, true));
        assertThat(deadLetterTopics).containsExactly(REJECTIONS);
        assertThat(store.state(KEY).startOffset()).isZero();
    }

    @Test
    void aGroupMayKeepNoJob() {
        config.put("share.dead.letters.keep", "none");
        exhaustOneAndRejectOne();

        cluster.await(() -> store.state(KEY).startOffset() == 2);

        assertThat(deadLetters).isEmpty();
    }

    @Test
    void theyWaitForTheirTopicUntilTheyHaveStoppedTheQueue() {
        failingTopic = REJECTIONS;
        Member member = new Member();
        reject(member, 0, 98);
        cluster.loop.advance(90_000);
        assertThat(store.state(KEY).startOffset()).isZero();

        reject(member, 99, 99);
        cluster.loop.advance(3_000);

        assertThat(store.state(KEY).startOffset()).isEqualTo(100);
        assertThat(broker(leader).partitions().blocked().get(KEY)).contains(REJECTIONS);
    }

    @Test
    void aShortFailureDiscardsNone() {
        failingTopic = REJECTIONS;
        reject(new Member(), 0, 99);
        cluster.loop.advance(50_000);

        failingTopic = "";
        cluster.await(() -> store.state(KEY).startOffset() == 100);

        assertThat(deadLetters).hasSize(100);
    }

    @Test
    void noLetterIsWrittenDuringATrim() {
        TrimLock lock = cluster.replica(leader).retention().trimLock();
        assertThat(lock.beginTrim()).isDone();
        exhaustOneAndRejectOne();
        cluster.loop.advance(5_000);
        assertThat(deadLetters).isEmpty();

        lock.endTrim();

        cluster.await(() -> deadLetters.size() == 2);
    }
}

package io.flotilla.broker.mirror.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.message.ReportReturnRequest;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReturnWatchTest {
    private final ReturnWatch watch = new ReturnWatch(null, 0);

    @Test
    void aQuietTrialIsHealthyUntilTheCommandFallsSilent() {
        for (int second = 0; second <= 600; second += 5) {
            watch.take(report().behindMs(5_000).build(), at(second));
            assertThat(watch.problem(at(second + 4))).isNull();
        }
        assertThat(watch.problem(at(630))).isNull();
        assertThat(watch.problem(at(631))).contains("has stopped");

        watch.take(report().build(), at(700));
        assertThat(watch.problem(at(700))).isNull();
    }

    @Test
    void aFailureCountsOnlyOnceKafkaIsBehind() {
        watch.take(report().behindMs(10_000).failure("Kafka is down").build(), at(10));
        assertThat(watch.problem(at(10))).isNull();

        watch.take(report().behindMs(31_000).failure("Kafka is down").build(), at(31));
        assertThat(watch.problem(at(31))).contains("behind", "Kafka is down");

        watch.take(report().behindMs(36_000).build(), at(36));
        assertThat(watch.problem(at(36))).contains("behind", "still copying");
    }

    @Test
    void aCommandThatDiedLeavesItsLastFailure() {
        watch.take(report().failure("the login was refused").build(), at(1));
        assertThat(watch.problem(at(40))).contains("has stopped", "the login was refused");
    }

    @Test
    void aNewLeaderKeepsTheStoredProblemUntilTheCommandReports() {
        watch.take(report().blocked("orders-0: expired").build(), 0);
        ReturnWatch second = new ReturnWatch(watch.problem(0), at(100));
        assertThat(second.problem(at(100)))
                .contains("blocked: orders-0: expired")
                .doesNotContain("has stopped");
        String stopped = second.problem(at(131));
        assertThat(stopped).contains("has stopped", "orders-0: expired");

        ReturnWatch third = new ReturnWatch(stopped, at(200));
        assertThat(third.problem(at(200))).isEqualTo(stopped);
        assertThat(third.problem(at(300))).isEqualTo(stopped);
        third.take(report().build(), at(300));
        assertThat(third.problem(at(300))).isNull();
    }

    @Test
    void aChangingProblemIsStoredOnceAMinuteAndWithinALimit() {
        assertThat(IntStream.range(0, 180).filter(second -> watch.tryStore(at(second))))
                .containsExactly(0, 60, 120);
        watch.take(report().blocked("x".repeat(100_000)).build(), 0);
        assertThat(watch.problem(0)).hasSizeLessThan(3_000);
    }

    private static ReportReturnRequest.Builder report() {
        return ReportReturnRequest.builder();
    }

    private static long at(int second) {
        return TimeUnit.SECONDS.toNanos(second);
    }
}

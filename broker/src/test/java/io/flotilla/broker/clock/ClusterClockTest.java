package io.flotilla.broker.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.LoggedLines;
import io.flotilla.broker.env.Clock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {
    private static final long YEAR_MS = 365 * 86_400_000L;
    private static final long HOUR_MS = 3_600_000;
    private static final long START_MS = 1_800_000_000_000L;

    private final Map<Integer, ClusterClock> running = new TreeMap<>();
    private final long[] errorMs = new long[6];
    private Set<Integer> brokers = Set.of(1, 2, 3);
    private long nowMs = START_MS;

    @ParameterizedTest
    @ValueSource(longs = {YEAR_MS, -YEAR_MS, 11_000})
    void noCallerSeesAJump(long jumpMs) {
        start(1, 2, 3);
        errorMs[1] = jumpMs;
        assertAllRead(nowMs);
        run(60);
        assertAllRead(nowMs);
        assertThat(blamed()).containsExactly(1);

        errorMs[1] = 0;
        assertAllRead(nowMs);
        assertThat(blamed()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR_MS, -YEAR_MS})
    void twoBrokersKeepTheTimeThroughAJumpAndBothRestarts(long jumpMs) {
        start(1, 2);
        errorMs[1] = jumpMs;
        for (int id : List.of(1, 2)) {
            run(60);
            start(id);
            assertAllRead(nowMs);
            assertThat(blamed()).containsExactly(1);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR_MS, -YEAR_MS})
    void aColdStartWithoutMajorityTakesTheEarliestPossibleTime(long wrongMs) {
        errorMs[1] = wrongMs;
        start(1, 2);
        running.get(2).setStoredMs(START_MS);
        assertThat(running.get(1).join(() -> brokers)).isFalse();
        run(3);
        assertThat(running.get(1).join(() -> brokers)).isTrue();
        assertAllRead(nowMs);
    }

    @Test
    void aBrokerWhosePeersTellNoTimeIsFitUntilItsClockJumps() {
        start(1);
        run(60);
        assertThat(blamed()).isEmpty();
        errorMs[1] = YEAR_MS;
        assertAllRead(nowMs);
    }

    @Test
    void aMinorityThatJumpsTogetherKeepsTheTime() {
        brokers = Set.of(1, 2, 3, 4, 5);
        start(1, 2, 3, 4, 5);
        running.keySet().retainAll(Set.of(1, 2));
        errorMs[1] = YEAR_MS;
        errorMs[2] = YEAR_MS;
        run(60);
        assertAllRead(nowMs);
    }

    @ParameterizedTest
    @ValueSource(longs = {100, -100})
    void aDriftingClockIsIgnoredUntilItIsWellWithinTheLimit(long stepMs) {
        start(1, 2, 3);
        drift(stepMs, 101);
        assertAllRead(nowMs);
        drift(-stepMs, 10);
        assertThat(blamed()).containsExactly(1);
        drift(-stepMs, 50);
        assertThat(blamed()).isEmpty();
    }

    @Test
    void twoBrokersThatDriftApartBothReportIt() {
        start(1, 2);
        drift(100, 150);
        assertThat(blamed()).containsExactly(1, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theTimeFollowsACommonJumpOfClocksThatHaveDriftedApart(boolean onceAgreed) {
        if (onceAgreed) {
            start(1, 2, 3);
        }
        setErrors(0, 15_000, 30_000);
        if (!onceAgreed) {
            start(1, 2, 3);
        }
        run(60);
        assertAllRead(nowMs);

        setErrors(8 * HOUR_MS, 8 * HOUR_MS + 15_000, 8 * HOUR_MS + 30_000);
        run(2);
        assertAllRead(nowMs + 8 * HOUR_MS);
        for (int id : List.of(1, 2, 3)) {
            start(id);
            assertAllRead(nowMs + 8 * HOUR_MS);
        }

        setErrors(0, 15_000, 30_000);
        run(2);
        assertAllRead(nowMs + 30_000);
        setErrors(0, 0, 0);
        run(2);
        assertAllRead(nowMs);
    }

    @Test
    void theTimeFollowsACommonJumpWhileABrokerIsDown() {
        start(1, 2, 3);
        running.remove(3);
        setErrors(8 * HOUR_MS, 8 * HOUR_MS + 15_000);
        run(15);
        assertAllRead(nowMs + 8 * HOUR_MS);
    }

    @ParameterizedTest
    @CsvSource({"0, 20, 40", "0, 480, 481", "-20, 20, 40", "480, 960, 1440"})
    void clocksThatDoNotMoveTogetherLeaveTheTimeAlone(long first, long second, long third) {
        start(1, 2, 3);
        setErrors(first * 60_000, second * 60_000, third * 60_000);
        run(60);
        assertAllRead(nowMs);
    }

    @ParameterizedTest
    @CsvSource({
        "0 15 30, ''",
        "0 15, ''",
        "0 3600 7200, ''",
        "0 15 30 45 60, ''",
        "0 0 15, 3",
        "0 3600, 2",
        "0 0 0 15 -15, 4 5"
    })
    void onlyAnOddClockKeepsItsBrokerFromLeading(String errorSeconds, String unfit) {
        long[] errors = Stream.of(errorSeconds.split(" "))
                .mapToLong(seconds -> 1_000 * Long.parseLong(seconds))
                .toArray();
        brokers = IntStream.rangeClosed(1, errors.length).boxed().collect(Collectors.toSet());
        setErrors(errors);
        start(IntStream.rangeClosed(1, errors.length).toArray());
        run(60);

        assertThat(blamed()).isNotEmpty();
        assertThat(running.keySet().stream()
                        .filter(id -> running.get(id).reasonNotToLead().isPresent())
                        .map(String::valueOf)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(unfit);
    }

    @Test
    void aSingleBrokerFollowsItsClockAtOnceAndSaysSo() {
        brokers = Set.of(1);
        try (LoggedLines log = new LoggedLines(ClusterClock.class)) {
            start(1);
            errorMs[1] = YEAR_MS;
            assertAllRead(nowMs + YEAR_MS);

            run(60);
            assertThat(log.lines()).singleElement().asString().contains("jumped 365 d 0 h forward");
        }
    }

    @Test
    void aLateAnswerIsNoReading() {
        start(1, 2, 3);
        ClusterClock paused = running.get(1);
        long askedNanos = paused.nanoTime();
        ClockReading answer = running.get(2).reading();
        nowMs += 15_000;
        paused.compare(2, answer.after(-5_000), askedNanos);
        paused.compare(3, answer.after(-5_000), askedNanos);
        assertAllRead(nowMs);
    }

    private void start(int... ids) {
        for (int id : ids) {
            Clock system = new Clock() {
                @Override
                public long millis() {
                    return nowMs + errorMs[id];
                }

                @Override
                public long nanoTime() {
                    return (nowMs - START_MS - id * 77_000L) * 1_000_000;
                }
            };
            running.put(id, new ClusterClock(system, id, brokers));
            running.get(id).join(() -> brokers);
        }
        run(1);
    }

    private void setErrors(long... fromBrokerOne) {
        System.arraycopy(fromBrokerOne, 0, errorMs, 1, fromBrokerOne.length);
    }

    private void drift(long stepMs, int seconds) {
        for (int i = 0; i < seconds; i++) {
            errorMs[1] += stepMs;
            run(1);
        }
    }

    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowMs += 1_000;
            running.forEach((id, clock) -> running.forEach((peer, other) -> {
                if (!peer.equals(id)) {
                    clock.compare(peer, other.reading(), clock.nanoTime());
                }
            }));
        }
    }

    private void assertAllRead(long expectedMs) {
        assertThat(running.values()).extracting(ClusterClock::millis).containsOnly(expectedMs);
    }

    private List<Integer> blamed() {
        return running.keySet().stream()
                .filter(id -> running.get(id).problem().isPresent())
                .toList();
    }
}

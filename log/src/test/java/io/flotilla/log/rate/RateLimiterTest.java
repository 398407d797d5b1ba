package io.flotilla.log.rate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
    private long nowMs = 5_000;
    private double perSecond = 1_000;

    private RateLimiter limiter(long burstMs) {
        return new RateLimiter(() -> perSecond, burstMs, () -> nowMs * 1_000_000);
    }

    @Test
    void thePausePaysForTheWork() {
        RateLimiter limiter = limiter(0);

        assertThat(limiter.record(500)).isEqualTo(500);
        nowMs += 200;
        assertThat(limiter.record(100)).isEqualTo(400);
    }

    @Test
    void idleTimeEarnsNoMoreThanTheBurst() {
        RateLimiter limiter = limiter(1_000);
        nowMs += 60_000;

        assertThat(limiter.record(999)).isZero();
        assertThat(limiter.hasCapacity()).isTrue();
        assertThat(limiter.record(251)).isEqualTo(250);
        assertThat(limiter.hasCapacity()).isFalse();
    }

    @Test
    void workTooSmallForAPauseAddsUp() {
        perSecond = 1_000_000;
        RateLimiter limiter = limiter(0);
        long startMs = nowMs;

        for (int i = 0; i < 10_000; i++) {
            nowMs += limiter.record(100);
        }

        assertThat(nowMs - startMs).isEqualTo(1_000);
    }

    @Test
    void aNewRateAppliesToTheNextWork() {
        RateLimiter limiter = limiter(0);
        nowMs += limiter.record(1_000);

        perSecond = Double.MAX_VALUE;
        assertThat(limiter.record(Long.MAX_VALUE)).isZero();
        perSecond = Double.MIN_VALUE;
        assertThat(limiter.record(Long.MAX_VALUE)).isEqualTo(TimeUnit.DAYS.toMillis(365));
    }
}

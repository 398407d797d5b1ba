package io.flotilla.log.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How the logs of a directory share its cache. Each batch takes one index, and is durable and committed at once. */
class TailDemandTest {
    private static final int LIMIT_BYTES = 8 << 20;
    private static final int LARGE = 128 << 10;

    private final TailCache cache = new TailCache();

    TailDemandTest() {
        cache.setLimit(LIMIT_BYTES);
    }

    private final class Log {
        final Tail tail = new Tail(cache);
        long index;

        void append(int batches, int bytes) {
            for (int i = 0; i < batches; i++) {
                index++;
                tail.add(null, 0, Unpooled.wrappedBuffer(new byte[bytes]), index, index);
                tail.trim(index, index, Long.MAX_VALUE);
            }
        }
    }

    @Test
    void aLogKeepsAsMuchAsItsReadersReachBack() {
        Log log = new Log();
        log.append(20, LARGE);
        assertThat(log.tail.bytes()).isEqualTo(2 * LARGE);
        log.tail.demand(5);
        log.append(20, LARGE);
        assertThat(log.tail.bytes()).isEqualTo(10 * LARGE);
    }

    @Test
    void aLogWithoutReadersKeepsNothingUntilOneComes() {
        Log log = new Log();
        log.tail.ageDemand();
        log.append(1, 100);
        assertThat(log.tail.covers(1)).isTrue();
        log.tail.ageDemand();
        log.append(1, 100);
        assertThat(cache.bytes()).isZero();
        log.tail.demand(1);
        log.append(1, LARGE);
        assertThat(log.tail.covers(3)).isTrue();
    }

    @Test
    void busyLogsEvictNoQuietOne() {
        List<Log> quiet = Stream.generate(Log::new).limit(50).toList();
        List<Log> busy = Stream.generate(Log::new).limit(100).toList();
        for (int round = 0; round < 10; round++) {
            for (Log log : busy) {
                log.tail.demand(1_000);
                log.append(1, LARGE);
                assertThat(cache.bytes()).isLessThanOrEqualTo(LIMIT_BYTES);
            }
            quiet.forEach(log -> log.append(1, 1_000));
        }
        assertThat(quiet).allMatch(log -> log.tail.covers(1));
    }

    @Test
    void aLateLogGetsAnEqualShareFromOneThatHadAll() {
        Log first = new Log();
        Log second = new Log();
        first.tail.demand(1_000);
        second.tail.demand(1_000);
        first.append(100, LARGE);
        assertThat(first.tail.bytes()).isGreaterThan(LIMIT_BYTES * 2 / 3);
        for (int i = 0; i < 100; i++) {
            second.append(1, LARGE);
            first.append(1, LARGE);
        }
        assertThat(List.of(first, second)).allMatch(log -> log.tail.bytes() > LIMIT_BYTES / 3);
    }
}

package io.flotilla.broker.net;

import static java.util.concurrent.CompletableFuture.runAsync;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class NettyLoopAccessTest {
    @Test
    void onlyTheLoopAndTheTestItselfPassTheCheck() {
        try (NettyScheduler scheduler = new NettyScheduler(2, 1)) {
            Runnable check = scheduler.loop(0)::checkAccess;

            check.run();
            runAsync(check, scheduler.loop(0)).join();
            assertThatThrownBy(runAsync(check, scheduler.loop(1))::join).hasCauseInstanceOf(AssertionError.class);
            assertThatThrownBy(runAsync(check, scheduler.blocking())::join).hasCauseInstanceOf(AssertionError.class);
        }
    }
}

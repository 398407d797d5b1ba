package io.flotilla.broker.objectstore.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StoreLossesTest {
    private final StoreLosses losses = new StoreLosses();

    @Test
    void aFullAuditWaitsInProportionToTheLastAndDoesNotCancelIt() {
        losses.requestFullAudit(5);
        IntStream.range(0, 10_000).forEach(partition -> losses.joinFullAudit());
        losses.requestFullAudit(6);
        losses.requestFullAudit(7);
        assertThat(losses.fullAuditMs(1_000_000)).isEqualTo(5);
        assertThat(losses.fullAuditMs(Long.MAX_VALUE)).isEqualTo(1_000_005);
    }

    @Test
    void theReportEndsADayAfterTheLastLoss() {
        losses.add(2, "first", 0);
        losses.add(3, "second", 1_000);
        assertThat(losses.describe(86_400_000).orElseThrow()).contains("5", "second");
        assertThat(losses.describe(86_401_000)).isEmpty();
    }
}

package io.flotilla.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InterruptionTest {
    private final List<String> reports = new ArrayList<>();

    @Test
    void namesTheNextLineAndLetsNoFurtherOneThrough() {
        try (Interruption interruption = new Interruption(reports::add)) {
            assertThat(interruption.take(7)).isTrue();
            interruption.settled(7, 6);
            interruption.stopAndReport();
            assertThat(interruption.take(8)).isFalse();
        }
        assertThat(reports)
                .singleElement()
                .asString()
                .contains("writing 6 records", "lines 8 to the end")
                .endsWith("`tail -n +8`");
    }

    @Test
    void namesTheLinesThatASilentBrokerMayHave() {
        try (Interruption interruption = new Interruption(reports::add, 0)) {
            assertThat(interruption.take(9)).isTrue();
            interruption.settled(4, 4);
            interruption.stopAndReport();
        }
        assertThat(reports)
                .singleElement()
                .asString()
                .contains("at least 4", "possibly written: lines 5-9", "lines 10 to the end", "tail -n +5", "twice");
    }
}

package io.flotilla.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.load.clients.Jvms;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WarmUpTest {
    @ParameterizedTest
    @CsvSource({
        "HIGHER, 190 192 191 193 190 192, 2, true",
        "HIGHER, 190 192 191 193 190, 2, false",
        "HIGHER, 22 40 80 120 150 180, 2, false",
        "HIGHER, 22 40 80 120 150 180 190 192 191 193 190, 2, true",
        "HIGHER, 100 110 120 130 20 140, 2, false",
        "HIGHER, 38 38 38 38 38 38, 25, false",
        "LOWER, 240 220 200 180 170 160, 2, false",
        "LOWER, 160 162 158 161 159 160, 2, true",
    })
    void endsOnceTheFigureStandsStillAndTheCompilersRest(
            WarmUp.Better better, String figures, double compilerSharePct, boolean settled) {
        WarmUp warmUp = new WarmUp("figure", better);
        for (String figure : figures.split(" ", -1)) {
            warmUp.add(Map.of("figure", Double.valueOf(figure), Jvms.COMPILER_SHARE, compilerSharePct));
        }

        assertThat(warmUp.isSettled()).isEqualTo(settled);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "10, false"})
    void variantsWarmUpUntilNoneImproves(double gain, boolean settled) {
        WarmUp warmUp = new WarmUp(List.of("rate@a", "rate@b"), WarmUp.Better.HIGHER);
        for (int i = 0; i < 6; i++) {
            warmUp.add(Map.of("rate@a", 100.0, "rate@b", 100 + i * gain, Jvms.COMPILER_SHARE, 2.0));
        }

        assertThat(warmUp.isSettled()).isEqualTo(settled);
    }

    @ParameterizedTest
    @CsvSource({"90 160 167 170 130 134, 167", "100 100 900 100 100, 100", "10 20 30 40, 30", "50 60, 0"})
    void theBestMinuteIgnoresOneLuckyRepetition(String rates, double best) {
        WarmUp warmUp = new WarmUp("rate", WarmUp.Better.HIGHER);
        for (String rate : rates.split(" ", -1)) {
            warmUp.add(Map.of("rate", Double.valueOf(rate)));
        }

        assertThat(warmUp.highestMedian()).isEqualTo(best);
    }
}

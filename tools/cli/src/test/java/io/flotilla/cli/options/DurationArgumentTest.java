package io.flotilla.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.cli.Flotilla;
import io.flotilla.client.SettingUnits;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class DurationArgumentTest {
    @Test
    void aPlainNumberHasTheOptionsUnit() {
        assertThat(new DurationArgument.Millis().convert("90")).isEqualTo(90);
        assertThat(new DurationArgument.Seconds().convert("90")).isEqualTo(90);
        assertThat(new DurationArgument.Minutes().convert("0.5")).isEqualTo(0.5);
    }

    @Test
    void unitsAreConverted() {
        assertThat(new DurationArgument.LongMillis().convert("4w")).isEqualTo(2_419_200_000L);
        assertThat(new DurationArgument.Seconds().convert("1h30m")).isEqualTo(5_400);
        assertThat(new DurationArgument.Minutes().convert("1h30m")).isEqualTo(90);
        assertThat(SettingUnits.plain("share.auto.offset.reset", "by_duration:1h30m"))
                .isEqualTo("by_duration:PT1H30M");
        assertThat(SettingUnits.plain("share.auto.offset.reset", "by_duration:P1D"))
                .isEqualTo("by_duration:P1D");
        assertThatThrownBy(() -> new DurationArgument.Millis().convert("4w")).hasMessageContaining("more than");
        assertThatThrownBy(() -> new DurationArgument.Seconds().convert("10ms"))
                .hasMessageContaining("whole number of seconds");
    }

    @Test
    void everyOptionThatNamesAUnitOfTimeTakesDurations() {
        assertThat(options(Flotilla.commandTree())
                        .filter(option -> option.longestName().matches(".*-(ms|seconds|minutes|hours|days)")
                                || option.paramLabel().matches("MS|SECONDS")))
                .isNotEmpty()
                .allSatisfy(option ->
                        assertThat(option.converters()).as(option.longestName()).isNotEmpty());
    }

    private static Stream<OptionSpec> options(CommandLine command) {
        return Stream.concat(
                command.getCommandSpec().options().stream(),
                command.getSubcommands().values().stream().flatMap(DurationArgumentTest::options));
    }
}

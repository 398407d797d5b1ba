package io.flotilla.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.cli.Flotilla;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Only this module sees all commands, including {@code sim} and {@code bench}. */
class OptionValuesTest {
    @Test
    void everyNumberAndChoiceSaysWhatIsAllowed() {
        CommandLine root = Flotilla.commandTree();
        assertThat(wrongUses(root, "").toList())
                .contains("sim --minutes=ten", "bench pair --rate=ten", "produce --compression=ten")
                .allSatisfy(arguments -> assertThatThrownBy(() -> root.parseArgs(arguments.split(" ", -1)))
                        .isInstanceOf(ParameterException.class)
                        .hasMessageFindingMatch(
                                "'ten' is (not a (whole )?number; write it|not allowed; use one of|none of)"));
    }

    private static Stream<String> wrongUses(CommandLine command, String path) {
        Stream<String> own = command.getCommandSpec().options().stream()
                .filter(OptionValuesTest::takesNumberOrChoice)
                .map(option -> path + option.longestName() + "=ten");
        return Stream.concat(
                own,
                command.getSubcommands().entrySet().stream()
                        .flatMap(child -> wrongUses(child.getValue(), path + child.getKey() + " ")));
    }

    private static boolean takesNumberOrChoice(OptionSpec option) {
        Class<?> type = option.auxiliaryTypes()[0];
        return option.converters().length == 0
                && option.arity().max() > 0
                && (type.isPrimitive() || type.isEnum() || Number.class.isAssignableFrom(type));
    }
}

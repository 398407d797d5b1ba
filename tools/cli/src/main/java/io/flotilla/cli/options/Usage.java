package io.flotilla.cli.options;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.flotilla.broker.config.SettingScope;
import io.flotilla.client.SettingUnits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** Checks of a command's arguments. One that fails ends the command with exit code 2. */
@NullMarked
public record Usage(CommandSpec command) {
    /** For a subcommand that is a method, which has only its parent's spec at hand. */
    public static Usage of(CommandSpec parent, String subcommand) {
        return new Usage(
                Objects.requireNonNull(parent.subcommands().get(subcommand)).getCommandSpec());
    }

    public void require(boolean right, String message) {
        if (!right) {
            throw new ParameterException(command.commandLine(), message);
        }
    }

    /** Requires an option, if it was given, to be 1 to {@code max}. */
    public void requirePositive(String option, @Nullable Integer value, int max) {
        require(value == null || (value >= 1 && value <= max), option + " must be 1 to " + max + ", but was " + value);
    }

    /** Returns settings without their units, as {@link SettingUnits} reads them. */
    public Map<String, String> plain(Map<String, String> settings) {
        try {
            return SettingUnits.plain(settings);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage());
        }
    }

    /** Warns of each setting that has no effect. That is no failure, since scripts written for Kafka set them. */
    public void warnOfIgnored(SettingScope scope, Collection<String> names) {
        scope.warnings(names).forEach(warning -> command.commandLine().getErr().println("warning: " + warning));
    }

    /** Warns of each name that is no setting, and returns the others. Brokers refuse to set such a name, but accept its reset. */
    public List<String> warnOfUnknown(SettingScope scope, Collection<String> names) {
        List<String> known = new ArrayList<>();
        for (String name : names) {
            if (scope.find(name).isPresent()) {
                known.add(name);
            } else {
                String nearest = scope.nearest(name);
                String hint = nearest == null ? "" : "; did you mean " + nearest + "?";
                command.commandLine().getErr().println("warning: there is no setting " + name + hint);
            }
        }
        return known;
    }

    /** Compiles an argument that must be a regular expression. */
    public Pattern pattern(String text) {
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw new ParameterException(
                    command.commandLine(), "'" + text + "' is not a valid regular expression: " + e.getDescription());
        }
    }

    /** Parses a list of {@code TOPIC-N}. picocli would report a malformed one only as an unmatched argument. */
    public List<PartitionName> partitions(List<String> arguments) {
        try {
            return arguments.stream().map(PartitionName::of).toList();
        } catch (TypeConversionException e) {
            throw new ParameterException(command.commandLine(), e.getMessage());
        }
    }

    /** How many of these options were given. */
    public int given(String... options) {
        int given = 0;
        for (String option : options) {
            given += command.commandLine().getParseResult().hasMatchedOption(option) ? 1 : 0;
        }
        return given;
    }

    public void requireAtMostOne(String... options) {
        require(given(options) <= 1, String.join(", ", options) + " exclude each other");
    }
}

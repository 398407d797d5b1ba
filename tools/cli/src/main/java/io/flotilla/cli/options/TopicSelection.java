package io.flotilla.cli.options;

import com.google.re2j.Pattern;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.text.Amounts;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The topics of a command: by name, or by regular expressions. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class TopicSelection {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "The topics' names.")
    private List<String> names;

    @Option(
            names = "--regex",
            description = "Each TOPIC is a regular expression for whole names. It matches the topics that exist now,"
                    + " except internal ones.")
    private boolean regex;

    /** Whether the user gave one name, and so expects no list. */
    public boolean isSingle() {
        return !regex && names.size() == 1;
    }

    /** Whether the names are patterns, whose matches change only with {@code --yes}. */
    public boolean isPattern() {
        return regex;
    }

    /** Returns the names, each once. Fails if patterns match nothing. */
    public List<String> resolve(KafkaClient client) {
        if (!regex) {
            requireNames(spec, names);
            return names.stream().distinct().toList();
        }
        List<Pattern> patterns = names.stream().map(new Usage(spec)::pattern).toList();
        List<String> matches = new Topics(client)
                .list().stream()
                        .filter(topic -> !topic.isInternal())
                        .map(MetadataResponse.Topic::name)
                        .filter(name -> patterns.stream().anyMatch(pattern -> pattern.matches(name)))
                        .toList();
        if (matches.isEmpty()) {
            throw new CommandException("no topic matches " + String.join(" or ", names)
                    + "; a pattern must match the whole name, as in 'orders.*'");
        }
        return matches;
    }

    /** Refuses a setting that has lost its option, before the command changes the topics in front of it. */
    public static void requireNames(CommandSpec command, List<String> names) {
        for (String name : names.subList(1, names.size())) {
            new Usage(command)
                    .require(!name.contains("="), "'" + name + "' is not a topic; each setting needs its own --config");
        }
    }

    /**
     * Returns whether a destructive command may go on, after its preview. Patterns need {@code --yes}; without it, this lists their matches.
     *
     * @param verb what the command does, such as {@code delete}
     */
    public boolean confirm(List<String> topics, Confirmation confirmation, Preview preview, boolean yes, String verb) {
        if (!regex || yes) {
            confirmation.require(preview, yes);
            return true;
        }
        confirmation.warn(preview);
        topics.forEach(spec.commandLine().getOut()::println);
        spec.commandLine()
                .getErr()
                .println("Nothing was changed. Add --yes to " + verb + " " + Amounts.count(topics.size(), "topic")
                        + ".");
        return false;
    }
}

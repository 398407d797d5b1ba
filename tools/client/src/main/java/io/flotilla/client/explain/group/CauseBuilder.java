package io.flotilla.client.explain.group;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.explain.group.GroupExplanation.Cause;
import io.flotilla.client.explain.group.GroupExplanation.Kind;
import io.flotilla.client.explain.group.GroupExplanation.Step;
import io.flotilla.wire.text.Amounts;
import io.flotilla.wire.text.ControlCharacters;
import io.flotilla.wire.text.ShellWords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects the sentences, commands and details of one cause. */
final class CauseBuilder {
    private final Kind kind;
    private final List<String> sentences = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final Map<String, @Nullable Object> details = new LinkedHashMap<>();

    CauseBuilder(Kind kind) {
        this.kind = kind;
    }

    static String time(long millis) {
        return Amounts.duration(Duration.ofMillis(millis));
    }

    static String records(long count) {
        return String.format(Locale.ROOT, count == 1 ? "%,d record" : "%,d records", count);
    }

    CauseBuilder say(String sentence) {
        sentences.add(sentence);
        return this;
    }

    CauseBuilder detail(String name, @Nullable Object value) {
        details.put(name, value);
        return this;
    }

    CauseBuilder partition(TopicPartition partition) {
        return detail("topic", partition.topic()).detail("partition", partition.partition());
    }

    /** Adds {@code flotilla COMMAND NAME OPTIONS}, unless the name cannot be shown as it is. */
    CauseBuilder step(String purpose, String command, String name, String... options) {
        command(command, name, options).ifPresent(line -> steps.add(new Step(purpose, line)));
        return this;
    }

    /** Returns {@code flotilla COMMAND NAME OPTIONS}, unless the name cannot be shown as it is. */
    static Optional<String> command(String command, String name, String... options) {
        if (!ControlCharacters.hide(name).equals(name)) {
            return Optional.empty();
        }
        List<String> words = new ArrayList<>(List.of("flotilla", command));
        // The command line reads a leading dash as an option, and a single @ as a file of arguments.
        boolean dashed = name.startsWith("-");
        String word = ShellWords.word(name.startsWith("@") ? "@" + name : name);
        if (!dashed) {
            words.add(word);
        }
        words.addAll(List.of(options));
        if (dashed) {
            words.addAll(List.of("--", word));
        }
        return Optional.of(String.join(" ", words));
    }

    /** Points to the application's log, and adds the command that prints the first uncommitted records. */
    CauseBuilder seeLog(Track track) {
        TopicPartition partition = track.partition();
        String options = "--partition " + partition.partition() + " --offset " + track.earliestPending();
        return say("Only the application's log can tell whether it fails, and on which record.")
                .step("See what waits", "consume", partition.topic(), options, "-n 10 --until-end");
    }

    Cause build() {
        return new Cause(kind, String.join(" ", sentences), List.copyOf(steps), details);
    }
}

package io.flotilla.cli.records;

import io.flotilla.cli.options.Usage;
import io.flotilla.client.ClientException;
import io.flotilla.console.search.Search;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options with which {@code consume} prints only some of the records that it reads. */
@NullMarked
final class ScanOptions {
    @Option(
            names = "--until-time",
            paramLabel = "TIME",
            description = "Print only records before this time, and end when it has passed.")
    private @Nullable Instant untilTime;

    @Option(
            names = "--search",
            paramLabel = "TEXT",
            description = "Print only records with this text in their key, value or headers.")
    private String text = "";

    @Option(
            names = "--match",
            paramLabel = "HOW",
            description = "How --search compares: exact (the default), nocase or regex.")
    private String match = "";

    @Option(
            names = "--field",
            paramLabel = "CONDITIONS",
            description = "Print only records whose JSON fields match, as in: customer.id = 42 and key:region != eu")
    private String conditions = "";

    @Nullable
    Instant untilTime() {
        return untilTime;
    }

    /** Checks the options, and returns their search, which may be empty. */
    Search search(Usage usage) {
        usage.require(match.isEmpty() || !text.isEmpty(), "--match needs --search");
        usage.require(
                usage.given("--group", "--share") == 0 || usage.given("--search", "--field", "--until-time") == 0,
                "--search, --field and --until-time do not work in a group, which would lose the records that they skip");
        try {
            return new Search(text, match, conditions);
        } catch (ClientException e) {
            throw new ParameterException(usage.command().commandLine(), e.getMessage());
        }
    }
}

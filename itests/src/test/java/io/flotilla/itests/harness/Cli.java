package io.flotilla.itests.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.cli.Flotilla;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.Stream;

/** Runs {@code flotilla} commands against a cluster in the test's own JVM. Spaces separate the arguments. */
public record Cli(String bootstrap, String input, List<String> options) {
    public Cli(String bootstrap, String input) {
        this(bootstrap, input, List.of());
    }

    public Cli(Clients clients) {
        this(clients.bootstrap(), "");
    }

    public Cli reading(String text) {
        return new Cli(bootstrap, text, options);
    }

    /** The output of a command that must succeed. */
    public String out(String arguments) {
        return run(arguments).orFail().output();
    }

    public JsonNode json(String arguments) {
        try {
            return new ObjectMapper().readTree(out(arguments + " --json"));
        } catch (JsonProcessingException e) {
            throw new AssertionError(e);
        }
    }

    /** The message of a command that must fail. */
    public String failure(String arguments) {
        Command.Result result = run(arguments);
        assertThat(result.exit()).as(result.toString()).isOne();
        return result.errors();
    }

    public Command.Result run(String arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] words = Stream.concat(
                        Stream.of(Command.split(arguments + " --bootstrap " + bootstrap)), options.stream())
                .toArray(String[]::new);
        int exit = Flotilla.run(new ByteArrayInputStream(input.getBytes(UTF_8)), out, err, words);
        return new Command.Result(exit, out.toString(UTF_8), err.toString(UTF_8));
    }
}

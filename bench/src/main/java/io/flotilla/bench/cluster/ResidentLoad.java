package io.flotilla.bench.cluster;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.cli.options.CommandException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** A load whose JVM stays warm between rounds. For each number on its input, it runs so many seconds and prints one line of figures in JSON. */
@NullMarked
public final class ResidentLoad implements AutoCloseable {
    /** The load's side. */
    public interface Handler {
        Map<String, Double> measure(int seconds) throws Exception;
    }

    private final Process process;
    private final Path errors;

    public ResidentLoad(Programs programs, Class<?> type, Object... arguments) throws IOException {
        errors = Files.createTempFile(programs.directory(), "program-", ".err");
        List<String> command = programs.pinning().load(programs.ownCommand(type, arguments));
        process = programs.processes().start(new ProcessBuilder(command).redirectError(errors.toFile()));
    }

    /** Answers requests in the load's own JVM, until its input ends or the handler fails. */
    public static void serve(Handler handler) throws Exception {
        ObjectMapper json = new ObjectMapper();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            System.out.println(json.writeValueAsString(handler.measure(Integer.parseInt(line))));
        }
    }

    /** Blocks until the load answers or ends. */
    public Map<String, Double> measure(int seconds) throws IOException {
        process.outputWriter().append(seconds + "\n").flush();
        String answer = process.inputReader().readLine();
        if (answer == null) {
            throw new CommandException(
                    "the load has ended: " + Files.readString(errors).strip());
        }
        return new ObjectMapper().readValue(answer, new TypeReference<>() {});
    }

    /** Kills the load; any thread may call it. */
    @Override
    public void close() {
        process.destroyForcibly();
    }
}

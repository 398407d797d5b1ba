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

/** A load whose JVM stays warm between rounds. It answers each line on its input with one line of figures in JSON. */
@NullMarked
public final class ResidentLoad implements AutoCloseable {
    /** The load's side. */
    public interface Handler {
        Map<String, Double> answer(Request request, int seconds) throws Exception;
    }

    /** What a load does for some seconds. */
    public enum Request {
        /** Ends early once the JVMs are settled. */
        WARM_UP,
        MEASURE,
        /** Another system takes its turn. */
        REST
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
            String[] words = line.split(" ", 2);
            System.out.println(
                    json.writeValueAsString(handler.answer(Request.valueOf(words[0]), Integer.parseInt(words[1]))));
        }
    }

    /** Blocks until the load answers or ends. */
    public Map<String, Double> ask(Request request, int seconds) throws IOException {
        process.outputWriter().append(request + " " + seconds + "\n").flush();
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

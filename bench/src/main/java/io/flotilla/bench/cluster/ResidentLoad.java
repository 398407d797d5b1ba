package io.flotilla.bench.cluster;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** A load whose JVM stays warm between rounds. It answers each line on its input with one line of figures in JSON. */
@NullMarked
public final class ResidentLoad implements AutoCloseable {
    private final Process process;
    private final Path errors;

    public ResidentLoad(Programs programs, Class<?> type, Object... arguments) throws IOException {
        errors = Files.createTempFile(programs.directory(), "program-", ".err");
        List<String> command = programs.pinning().load(programs.ownCommand(type, arguments));
        process = programs.processes().start(new ProcessBuilder(command).redirectError(errors.toFile()));
    }

    /** Blocks until the load answers or ends. */
    public Map<String, Double> ask(String request) throws IOException {
        process.outputWriter().append(request).append('\n').flush();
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

package io.flotilla.itests.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.cli.Flotilla;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code flotilla cluster test --json} on a thread of the test's JVM, while the test injects faults. */
public final class Rehearsal {
    private static final Pattern WRITING = Pattern.compile("records/s to (\\S+)-\\*");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final CompletableFuture<Integer> exitCode;
    private final String name;

    /** Returns once the command writes. Spaces separate the options. */
    public Rehearsal(String bootstrap, String options) {
        String[] words = Command.split("cluster test --json --bootstrap " + bootstrap + " " + options);
        exitCode = CompletableFuture.supplyAsync(
                () -> Flotilla.run(InputStream.nullInputStream(), out, err, words),
                task -> new Thread(task, "cluster test").start());
        Await.until(
                Await.SOON.multipliedBy(2),
                this::messages,
                () -> exitCode.isDone() || WRITING.matcher(messages()).find());
        Matcher writing = WRITING.matcher(messages());
        if (!writing.find()) {
            throw new AssertionError(messages());
        }
        name = writing.group(1);
    }

    public String idempotentTopic() {
        return name + "-idempotent";
    }

    public String messages() {
        return err.toString(UTF_8);
    }

    public int exitCode() throws Exception {
        return exitCode.get(5, TimeUnit.MINUTES);
    }

    public JsonNode verdict() throws Exception {
        exitCode();
        System.out.println(messages() + out.toString(UTF_8));
        return new ObjectMapper().readTree(out.toString(UTF_8));
    }
}

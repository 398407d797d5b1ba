package io.flotilla.itests.soak.load;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * A SCRAM user, and its clients. They give up a request soon, and retry it for longer than any fault lasts.
 *
 * @param file the properties of a Java client
 */
public record Login(String name, String bootstrap, Path authority, Path file) {
    public static final String MECHANISM = "SCRAM-SHA-512";

    static final Duration POLL = Duration.ofMillis(500);

    private static final int REQUEST_MS = 8_000;
    private static final int PATIENCE_MS = (int) Load.PATIENCE.toMillis();

    /** Writes the user's properties into the directory. It does not create the user in the cluster. */
    public static Login create(String name, String bootstrap, Path authority, Path directory) throws IOException {
        Login login = new Login(name, bootstrap, authority, directory.resolve(name + ".properties"));
        Files.write(
                login.file(),
                login.settings().entrySet().stream().map(Object::toString).toList());
        return login;
    }

    public String password() {
        return name + "-secret";
    }

    public Map<String, String> settings() {
        String module = "org.apache.kafka.common.security.scram.ScramLoginModule";
        return Map.of(
                "bootstrap.servers",
                bootstrap,
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                authority.toString(),
                "sasl.mechanism",
                MECHANISM,
                "sasl.jaas.config",
                "%s required username=\"%s\" password=\"%s\";".formatted(module, name, password()));
    }

    /** The {@link #settings}, the timeouts of all kinds of clients, and more. */
    Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(settings());
        all.put("request.timeout.ms", REQUEST_MS);
        all.put("default.api.timeout.ms", PATIENCE_MS);
        all.put("delivery.timeout.ms", PATIENCE_MS);
        all.put("max.block.ms", PATIENCE_MS);
        all.put("allow.auto.create.topics", false);
        all.putAll(more);
        return all;
    }

    public Clients clients() {
        return new Clients(bootstrap, settings(Map.of()));
    }

    public Cli cli() {
        return cli(bootstrap);
    }

    public Cli cli(String brokers) {
        return new Cli(brokers, "", List.of("--command-config", file.toString()));
    }

    /** Repeats a {@code flotilla} command until it succeeds, and returns its output. */
    public String retry(String arguments) {
        return retry(arguments, "");
    }

    public String retry(String arguments, String input) {
        return retryUntil(arguments, input, result -> result.exit() == 0);
    }

    /** Repeats a {@code flotilla} command until its result meets a condition. */
    public void retryUntil(String arguments, Predicate<Command.Result> condition) {
        retryUntil(arguments, "", condition);
    }

    private String retryUntil(String arguments, String input, Predicate<Command.Result> condition) {
        AtomicReference<Command.Result> last = new AtomicReference<>();
        Await.until(Load.PATIENCE, () -> arguments + ": " + last.get(), () -> {
            if (last.get() != null) {
                // Each attempt logs in at every broker.
                TimeUnit.SECONDS.sleep(2);
            }
            last.set(cli().reading(input).run(arguments));
            return condition.test(last.get());
        });
        return last.get().output();
    }
}

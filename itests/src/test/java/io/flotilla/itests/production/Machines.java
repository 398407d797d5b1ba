package io.flotilla.itests.production;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Empty Linux machines on a private network, each with the distribution's archive in root's home. They are namespaces, so their accounts,
 * files and processes end with them. Scripts stand in for {@code ssh} and {@code systemctl}.
 */
final class Machines implements AutoCloseable {
    private static final Path SCRIPTS =
            Path.of("src", "test", "resources", "machines").toAbsolutePath();
    private static final Command UNSHARE =
            Command.of("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc");

    /** Stops at the first error, and starts in the directory where the machine's previous script ended, as at a terminal. */
    private static final String TERMINAL =
            "set -eo pipefail; [ ! -f /run/cwd ] || cd \"$(cat /run/cwd)\"; trap 'pwd > /run/cwd' EXIT\n";

    private final Background namespaces;

    /** Skips the test without root. The directory gets each machine's disk and its services' logs. */
    Machines(Path directory, List<String> names) throws IOException {
        assumeTrue(UNSHARE.and("ip", "link").works(), "the machines need root, `unshare` and `ip`");
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Path log = directory.resolve("boot.log");
        Command boot = UNSHARE.and("bash", SCRIPTS.resolve("boot.sh").toString(), directory.toString())
                .and(java.toString(), Distribution.archive().toString())
                .and(names.toArray(String[]::new));
        namespaces = new Background(boot, log);
        try {
            Await.until("the machines boot; see " + log, () -> {
                namespaces.assertNotFailed();
                return Files.readString(log).contains("booted");
            });
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    /** A command that runs a script as root on one machine. */
    Command shell(String name, String script) {
        ProcessHandle init = ProcessHandle.of(namespaces.pid())
                .flatMap(unshare -> unshare.children().findFirst())
                .orElseThrow();
        return Command.of("nsenter", "--target", Long.toString(init.pid()), "--mount", "--net", "--pid")
                .and("bash", SCRIPTS.resolve("ssh").toString(), name, TERMINAL + script)
                .within(Duration.ofMinutes(5));
    }

    @Override
    public void close() {
        namespaces.close();
    }
}

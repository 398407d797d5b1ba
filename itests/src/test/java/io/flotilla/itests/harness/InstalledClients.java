package io.flotilla.itests.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Skips the calling test unless a client in another language is installed. */
public final class InstalledClients {
    public static final Path KAFKAJS_HOME = Path.of("target", "clients").toAbsolutePath();

    /** The system's own Python, for which distributions package the library. */
    public static final String PYTHON = "/usr/bin/python3";

    private InstalledClients() {}

    public static void assumeKcat() {
        assumeTrue(Command.of("kcat", "-V").works(), "kcat is not installed; on Debian: apt-get install kcat");
    }

    public static void assumeNode() {
        assumeTrue(
                Command.of("node", "-e", "process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)")
                        .works(),
                "Node.js 26 or newer is not on the PATH");
    }

    public static void assumeKafkaJs() throws IOException {
        assumeNode();
        Files.createDirectories(KAFKAJS_HOME);
        copy("package.json");
        copy("kafkajs_client.js");
        if (!Files.exists(KAFKAJS_HOME.resolve("node_modules/kafkajs/package.json"))) {
            assumeTrue(
                    Command.of("npm", "install", "--no-audit", "--no-fund", "--no-package-lock", "--fetch-retries=0")
                            .in(KAFKAJS_HOME)
                            .works(),
                    "npm could not install kafkajs; is npm there, and the network?");
        }
    }

    public static void assumeKafkaPython() {
        assumeTrue(
                Command.of(PYTHON, "-c", "import kafka").works(),
                "kafka-python is not installed; on Debian: apt-get install python3-kafka");
    }

    private static void copy(String name) throws IOException {
        try (InputStream resource = InstalledClients.class.getResourceAsStream("/clients/" + name)) {
            Files.copy(resource, KAFKAJS_HOME.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
    }
}

package io.flotilla.itests.containers;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import java.io.IOException;
import java.time.Duration;

/** Images for tests in containers. Without a Docker engine or the base image, the calling test is skipped. */
public final class DockerImages {
    /** Long enough to pull the base image, or to build on it. */
    static final Duration BUILD_LIMIT = Duration.ofMinutes(10);

    private static final String FLOTILLA = "flotilla:test";

    private DockerImages() {}

    /** Builds Flotilla's image from the distribution and returns its name. {@code FLOTILLA_IMAGE} names one to test instead. */
    public static String flotilla() throws IOException {
        String given = System.getenv("FLOTILLA_IMAGE");
        if (given != null) {
            return given;
        }
        String base = base();
        Command.of("docker", "build", "--network", "none", "--tag", FLOTILLA)
                .and("--build-arg", "BASE_IMAGE=" + base, "--build-arg", "BUILD_IMAGE=" + base)
                .and(Distribution.directory().toString())
                .within(BUILD_LIMIT)
                .run()
                .orFail();
        return FLOTILLA;
    }

    /** Returns the name of an image with Java and bash. {@code FLOTILLA_BASE_IMAGE} names a local one, where none can be pulled. */
    static String base() {
        String base = System.getenv().getOrDefault("FLOTILLA_BASE_IMAGE", "eclipse-temurin:25-jre");
        assumeTrue(Command.of("docker", "version").works(), "no Docker engine answers");
        assumeTrue(
                Command.of("docker", "image", "inspect", base).works()
                        || Command.of("docker", "pull", base)
                                .within(BUILD_LIMIT)
                                .works(),
                "there is no image " + base + ", and none can be pulled");
        return base;
    }
}

package io.flotilla.itests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BaseImagesTest {
    @Test
    void theDockerfileUsesTheImagesThatDependabotUpdates() throws IOException {
        List<String> watched = Files.readAllLines(Path.of("..", ".github", "base-images.Dockerfile")).stream()
                .filter(line -> line.startsWith("FROM "))
                .map(line -> line.replaceFirst("FROM (\\S+) AS (\\S+)", "ARG $2=$1"))
                .toList();

        assertThat(Files.readAllLines(Path.of("..", "Dockerfile")))
                .filteredOn(line -> line.matches("ARG \\w+_IMAGE=.*"))
                .isNotEmpty()
                .isEqualTo(watched);
    }
}

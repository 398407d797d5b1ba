package io.flotilla.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.local.ClusterPlan;
import io.flotilla.cli.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstStepsTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stepsNameTheFolderIfAnotherClusterIsPreselected(boolean secure, @TempDir Path root) throws IOException {
        LocalCluster cluster = new ClusterPlan(root.resolve("my shop"), 1, 9092, secure, Map.of()).create();
        String option = " --dir '" + cluster.dir() + "'";

        assertThat(FirstSteps.of(cluster, true, option))
                .hasSizeGreaterThan(3)
                .allMatch(line -> line.endsWith(option) || line.endsWith("--command-config alice.properties"));
        assertThat(FirstSteps.of(cluster, false, "")).contains("bin/flotilla topic create hello --partitions 3");
    }
}

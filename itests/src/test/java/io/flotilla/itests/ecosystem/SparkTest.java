package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Program;
import io.flotilla.itests.harness.SecuredCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Spark's Kafka sink in a batch, and its source and sink in Structured Streaming. */
@Tag("full")
@ExtendWith(SecuredCluster.Shared.class)
public final class SparkTest {
    @Test
    void aRestartedQueryContinuesFromItsCheckpoint(SecuredCluster cluster) throws Exception {
        Account user = cluster.createUser("spark");
        user.clients().createTopic("spark-in", 3);
        user.clients().createTopic("spark-out", 3);

        Command job = job("SparkCopy").and(user.file().toString()).in(TestDirectory.empty("spark"));

        assertThat(job.run().orFail().lines()).containsExactly("copied 100", "copied 100");
        assertThat(Clients.values(user.clients().consumeAll("spark-out")))
                .containsExactlyInAnyOrder(Clients.numbered("VALUE", 200));
    }

    public static Command job(String name) throws IOException {
        return job("spark", name);
    }

    public static Command job(String module, String name) throws IOException {
        return Program.of(
                        module,
                        "io.flotilla.programs." + name,
                        "-Xmx1g",
                        "--add-opens=java.base/java.nio=ALL-UNNAMED",
                        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                        "--add-opens=java.base/sun.util.calendar=ALL-UNNAMED")
                .within(Duration.ofMinutes(5));
    }
}

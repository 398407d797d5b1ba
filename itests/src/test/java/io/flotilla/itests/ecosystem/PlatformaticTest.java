package io.flotilla.itests.ecosystem;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.SecuredCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code @platformatic/kafka}, a client in TypeScript that shares no code with the others. */
@Tag("full")
@ExtendWith(SecuredCluster.Shared.class)
final class PlatformaticTest {
    private static final Path HOME =
            Path.of("target", "clients", "platformatic").toAbsolutePath();
    private static final String SCRIPT = "platformatic_copy.mjs";

    @Test
    void copiesATopicInTransactions(SecuredCluster cluster) throws Exception {
        InstalledClients.assumeNode();
        assumeTrue(
                Command.of("node", "-e", "import('@platformatic/kafka')")
                        .in(HOME)
                        .works(),
                "@platformatic/kafka is not in " + HOME + "; .ci/run --part ecosystem installs it");
        Files.copy(
                Path.of("src/test/resources/clients", SCRIPT),
                HOME.resolve(SCRIPT),
                StandardCopyOption.REPLACE_EXISTING);
        Account user = cluster.createUser("platformatic");
        TransactionalCopy.verify(
                user, Command.of("node", SCRIPT).and(user.arguments()).in(HOME));
    }
}

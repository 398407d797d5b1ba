package io.flotilla.itests.ecosystem;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.SecuredCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code @platformatic/kafka}, a client in TypeScript that shares no code with the others. FLOTILLA_NODE names a Node.js 24 for it. */
@Tag("full")
@ExtendWith(SecuredCluster.Shared.class)
final class PlatformaticTest {
    private static final Path HOME =
            Path.of("target", "clients", "platformatic").toAbsolutePath();
    private static final String NODE = System.getenv().getOrDefault("FLOTILLA_NODE", "node");
    private static final String SCRIPT = "platformatic_copy.mjs";

    @Test
    void copiesATopicInTransactions(SecuredCluster cluster) throws Exception {
        assumeTrue(
                Command.of(NODE, "-e", "import('@platformatic/kafka')").in(HOME).works(),
                "@platformatic/kafka is not in " + HOME
                        + ", or FLOTILLA_NODE is too old for it; .ci/run -Pfull installs both");
        Files.copy(
                Path.of("src/test/resources/clients", SCRIPT),
                HOME.resolve(SCRIPT),
                StandardCopyOption.REPLACE_EXISTING);
        // It sends the version of AddPartitionsToTxn that is meant for brokers, for which Kafka demands this right too.
        cluster.admin().cli().out("acl create --user platformatic --cluster --operation cluster_action");
        Account user = cluster.createUser("platformatic");
        TransactionalCopy.verify(
                user, Command.of(NODE, SCRIPT).and(user.arguments()).in(HOME));
    }
}

package io.flotilla.itests.ecosystem;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Program;
import io.flotilla.itests.harness.SecuredCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Spring for Apache Kafka: topics as beans, KafkaTemplate, and listeners in transactions. */
@Tag("full")
@ExtendWith(SecuredCluster.Shared.class)
final class SpringKafkaTest {
    @Test
    void aListenerThatThrowsRollsBackAndGetsTheRecordAgain(SecuredCluster cluster) throws Exception {
        Account user = cluster.createUser("spring");
        TransactionalCopy.verify(
                user,
                Program.of("spring", "io.flotilla.programs.SpringCopy")
                        .and(user.file().toString()));
    }
}

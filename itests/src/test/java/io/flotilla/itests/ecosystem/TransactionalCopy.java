package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.CommittedReader;
import java.util.List;

/**
 * One task that programs solve with different client libraries. As the user NAME, a program
 *
 * <ol>
 *   <li>creates the topics NAME-in and NAME-out, and writes {@code value0} to {@code value29} to the first;
 *   <li>copies them to the second in upper case, in transactions that also commit the offsets of the group NAME;
 *   <li>writes {@code aborted} to the second in a transaction that it aborts;
 *   <li>prints the values that it reads from the second with {@code read_committed}.
 * </ol>
 */
final class TransactionalCopy {
    private static final int RECORDS = 30;

    private TransactionalCopy() {}

    /** Runs the program, and checks what it printed and what it left in the cluster. */
    static void verify(Account user, Command program) throws Exception {
        String[] copies = Clients.numbered("VALUE", RECORDS);
        assertThat(program.run().orFail().lines()).containsExactlyInAnyOrder(copies);

        String sink = user.name() + "-out";
        assertThat(CommittedReader.values(user.clients(), sink)).containsExactlyInAnyOrder(copies);
        assertThat(Clients.values(user.clients().consumeAll(sink))).contains("aborted");
        Await.untilAsserted(() -> {
            List<JsonNode> offsets =
                    user.cli().json("group describe " + user.name()).findValues("offset");
            assertThat(offsets.stream().mapToLong(JsonNode::asLong).sum()).isEqualTo(RECORDS);
        });
    }
}

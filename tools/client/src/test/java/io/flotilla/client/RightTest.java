package io.flotilla.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.acl.Right.Operation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RightTest {
    @Test
    void aDenialNamesTheRightAndTheCommand() {
        assertThat(ClientException.denied("writing to orders", "bob", Operation.WRITE.onTopic("orders")))
                .hasMessage(
                        "writing to orders: not authorized: User:bob lacks WRITE on topic orders; an administrator grants it with"
                                + " `flotilla acl create --user bob --operation WRITE --topic orders` (TOPIC_AUTHORIZATION_FAILED)");
        assertThat(Operation.ALTER.onCluster().lackedBy(null))
                .startsWith("the user lacks ALTER on the cluster;")
                .endsWith("so ask an administrator to do this")
                .doesNotContain("acl create");
    }

    @Test
    void namesStayOneArgumentInAShell() {
        assertThat(Operation.READ.onGroup("it's $(id); x").lackedBy("CN=a b"))
                .endsWith("--user='CN=a b' --operation READ --group='it'\\''s $(id); x'`");
        assertThat(Operation.READ.onGroup("--cluster").lackedBy("User:x"))
                .endsWith("--user User:User:x --operation READ --group='--cluster'`");
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "a\nb", "a`b", "a\u202eb"})
    void noCommandIsOfferedThatWouldGrantOrShowSomethingElse(String name) {
        assertThat(Operation.READ.onGroup(name).lackedBy("bob"))
                .endsWith("`flotilla acl create`")
                .doesNotContain("\n", "\u202e");
        assertThat(Operation.READ.onGroup("g").lackedBy(name)).endsWith("`flotilla acl create`");
    }

    @Test
    void aLookUpOnTheWayNamesTheRightOfTheGoal() {
        ClientException denial = ClientException.denied("looking", "bob", Operation.DESCRIBE.onGroup("g"));
        assertThat(denial.needing(Operation.READ)).hasMessageContaining("lacks READ on group g");
        ClientException other = ClientException.denied("looking", "bob", Operation.DESCRIBE.onCluster());
        assertThat(other.needing(Operation.READ)).isSameAs(other);
    }
}

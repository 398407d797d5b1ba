package io.flotilla.broker.authn;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.wire.message.ClusterScramCredentialRecord;
import io.flotilla.wire.message.ClusterScramKeyRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReservedNamesTest {
    private static final String ON_B = "listener.name.b.sasl.enabled.mechanisms=";

    private Optional<ScramUsers> users = Optional.of(ScramUsers.NONE
            .with(new ClusterScramKeyRecord(new byte[ScramUsers.KEY_BYTES]))
            .with(password("admin"))
            .with(password("bob")));

    @Test
    void refusesOnlyANameThatLogsInAnotherWay() {
        assertThat(admits("admin")).isFalse();
        assertThat(admits("ANONYMOUS")).isFalse();
        assertThat(admits("ann")).as("a super user without a password").isTrue();
        assertThat(admits("bob")).as("an ordinary user with a password").isFalse();
        assertThat(admits("eve")).as("an ordinary user without one").isTrue();
        assertThat(admits("bob", "authorizer.class.name="))
                .as("without ACLs, a name has no rights")
                .isTrue();
        assertThat(admits("admin", "sasl.oauthbearer.sub.claim.prefix="))
                .as("shared on purpose")
                .isTrue();
    }

    @Test
    void knowsTheOtherListenersLogins() {
        String table = "listener.name.b.plain.sasl.jaas.config="
                + "org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=x;";
        assertThat(admits("ann", ON_B + "PLAIN", table.formatted("ann"))).isFalse();
        assertThat(admits("ann", ON_B + "PLAIN", table.formatted("bob"))).isTrue();
        assertThat(admits("eve", ON_B + "PLAIN", table.formatted("eve"))).isFalse();
        String partner = "listener.name.b.sasl.oauthbearer.expected.issuer=partner";
        assertThat(admits("ann", ON_B + "OAUTHBEARER", partner)).isFalse();
        assertThat(admits("eve", ON_B + "OAUTHBEARER", partner))
                .as("no super user, and the partner's names are unknown")
                .isTrue();
    }

    @Test
    void aPasswordCountsBeforeItIsStoredOrLoaded() {
        users = Optional.of(ScramUsers.NONE);
        assertThat(admits("admin", "sasl.scram.initial.users=admin=made-up-password"))
                .isFalse();

        users = Optional.empty();
        assertThat(admits("admin")).isFalse();
        assertThat(admits("admin", ON_B + "OAUTHBEARER"))
                .as("no listener takes passwords")
                .isTrue();
    }

    private static ClusterScramCredentialRecord password(String name) {
        return new ClusterScramCredentialRecord(name, (byte) 2, 4096, new byte[1], new byte[1], new byte[1], 0);
    }

    private boolean admits(String name, String... lines) {
        Map<String, String> properties = new HashMap<>(Map.of(
                "node.id", "1",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:admin;User:ann;User:ANONYMOUS",
                "listeners", "A://127.0.0.1:1,B://127.0.0.1:2",
                "listener.security.protocol.map", "A:SASL_PLAINTEXT,B:SASL_PLAINTEXT",
                "inter.broker.listener.name", "A",
                "sasl.enabled.mechanisms", "OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url", "file:/keys",
                "sasl.oauthbearer.expected.issuer", "issuer",
                "sasl.oauthbearer.expected.audience", "flotilla"));
        Stream.concat(Stream.of(ON_B + "SCRAM-SHA-512"), Stream.of(lines))
                .map(line -> line.split("=", 2))
                .forEach(parts -> properties.put(parts[0], parts[1]));
        BrokerConfig config = BrokerConfig.of(properties);
        return new ReservedNames(config, config.listeners().interBroker().settings(), () -> users)
                        .check(new SaslStep.Success(name, "", 1_000))
                instanceof SaslStep.Success;
    }
}

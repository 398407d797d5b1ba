package io.flotilla.broker.controller;

import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.POLICY_VIOLATION;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.Requester;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest.Deletion;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest.Upsertion;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.DeleteAclsRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The controller keeps the last administrator, and lets everyone else go. */
final class AdministratorsTest {
    private static final byte ANY = 1;
    private static final byte LITERAL = 3;
    private static final byte DENY = 2;
    private static final byte ALLOW = 3;
    private static final byte SHA_256 = 1;
    private static final Permissions NO_SUPER_USER = new Permissions(
            new Authorizer(Set.of(), false, () -> null),
            new Requester(Principal.user("ann"), Groups.NONE, "127.0.0.1"),
            (_, _, _, _) -> {});

    private Controllers controller;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            User:admin              | SCRAM-SHA-256 |                                                     | POLICY_VIOLATION
            User:admin;User:ann     | SCRAM-SHA-256 |                                                     | NONE
            User:admin;User:gone    | SCRAM-SHA-256 |                                                     | POLICY_VIOLATION
            User:admin;Group:ops    | SCRAM-SHA-256 |                                                     | POLICY_VIOLATION
            User:admin              | GSSAPI        |                                                     | NONE
            User:admin              | OAUTHBEARER   |                                                     | POLICY_VIOLATION
            User:admin              | OAUTHBEARER   | sasl.oauthbearer.sub.claim.prefix=                  | NONE
            User:admin;User:sso:eve | OAUTHBEARER   | sasl.oauthbearer.sub.claim.prefix=sso:              | NONE
            User:admin;User:gone    | OAUTHBEARER   | sasl.oauthbearer.sub.claim.prefix=sso:              | POLICY_VIOLATION
            User:admin;Group:ops    | OAUTHBEARER   | sasl.oauthbearer.groups.claim.name=groups           | NONE
            User:admin              | SSL           | ssl.client.auth=required                            | POLICY_VIOLATION
            User:admin;User:CN=eve  | SSL           | ssl.client.auth=required                            | NONE
            User:admin;User:eve     | SSL           | ssl.client.auth=required ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/ | NONE
            User:admin;User:ANONYMOUS | SSL         |                                                     | NONE
            User:admin              | SCRAM-SHA-256 | allow.everyone.if.no.acl.found=true                 | NONE
            User:admin              | SCRAM-SHA-256 | authorizer.class.name=                              | NONE
            """)
    void aSuperUserGoesOnlyIfAnotherAdministratorCanLogIn(
            String superUsers, String otherLogin, String properties, ErrorCode outcome) {
        start(superUsers, otherLogin, properties == null ? new String[0] : properties.split(" "));

        assertThat(deleteUsers("admin")).containsExactly(outcome);
        assertThat(controller.image().scramUsers().byName().containsKey("admin"))
                .isEqualTo(outcome != NONE);
    }

    @Test
    void oneRequestCannotDeleteAllAdministrators() {
        start("User:admin;User:ann", "SCRAM-SHA-256");

        assertThat(deleteUsers("admin", "ann", "shop")).containsExactly(NONE, POLICY_VIOLATION, NONE);
    }

    @Test
    void anAclMakesAnAdministratorWhoThenKeepsItsRights() {
        start("User:admin", "SCRAM-SHA-256");
        assertThat(createAcl("User:ann", Operation.ALTER, ALLOW)).isEqualTo(NONE);
        assertThat(createAcl("User:shop", Operation.DESCRIBE, ALLOW)).isEqualTo(NONE);
        assertThat(deleteUsers("admin")).containsExactly(NONE);

        assertThat(deleteUsers("ann")).containsExactly(POLICY_VIOLATION);
        assertThat(deleteAcls("User:ann")).isEqualTo(POLICY_VIOLATION);
        assertThat(createAcl("User:ann", Operation.ALL, DENY)).isEqualTo(POLICY_VIOLATION);
        assertThat(createAcl("User:*", Operation.ALTER, DENY)).isEqualTo(POLICY_VIOLATION);
        assertThat(controller.image().acls().all()).hasSize(2);

        assertThat(deleteAcls("User:shop")).isEqualTo(NONE);
        assertThat(createAcl("User:shop", Operation.ALL, ALLOW)).isEqualTo(NONE);
        assertThat(deleteAcls("User:ann")).isEqualTo(NONE);
    }

    @Test
    void aClusterWithoutAKnownAdministratorRefusesNothing() {
        start("User:gone", "SCRAM-SHA-256");

        assertThat(deleteUsers("admin", "ann", "shop")).containsOnly(NONE);
    }

    /** Listener A takes passwords. B has the other login: a mechanism, or SSL. */
    private void start(String superUsers, String otherLogin, String... lines) {
        boolean ssl = otherLogin.equals("SSL");
        Map<String, String> properties = new HashMap<>(Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", superUsers,
                "controller.quorum.voters", "0@127.0.0.1:9092",
                "listeners", "A://127.0.0.1:9092,B://127.0.0.1:9093",
                "listener.security.protocol.map", "A:SASL_PLAINTEXT,B:" + (ssl ? "SSL" : "SASL_PLAINTEXT"),
                "inter.broker.listener.name", "A"));
        if (ssl) {
            properties.put("ssl.keystore.location", "node.pem");
            properties.put("ssl.truststore.location", "ca.pem");
        } else {
            properties.put("listener.name.b.sasl.enabled.mechanisms", otherLogin);
        }
        if (otherLogin.equals("OAUTHBEARER")) {
            properties.put("sasl.oauthbearer.jwks.endpoint.url", "file:/keys");
            properties.put("sasl.oauthbearer.expected.issuer", "issuer");
            properties.put("sasl.oauthbearer.expected.audience", "flotilla");
        } else if (otherLogin.equals("GSSAPI")) {
            properties.put(
                    "listener.name.b.gssapi.sasl.jaas.config",
                    "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
                            + " keyTab=\"/keytab\" principal=\"kafka/localhost@TEST\";");
        }
        Stream.of(lines).map(line -> line.split("=", 2)).forEach(parts -> properties.put(parts[0], parts[1]));
        controller = new Controllers(properties);
        List<Upsertion> users = Stream.of("admin", "ann", "shop")
                .map(name ->
                        new Upsertion(name, SHA_256, 4096, new byte[8], new byte[32], new byte[0], new byte[0], false))
                .toList();
        assertThat(alter(new AlterUserScramCredentialsRequest(List.of(), users)))
                .containsOnly(NONE);
    }

    private List<ErrorCode> deleteUsers(String... names) {
        return alter(new AlterUserScramCredentialsRequest(
                Stream.of(names).map(name -> new Deletion(name, SHA_256)).toList(), List.of()));
    }

    private List<ErrorCode> alter(AlterUserScramCredentialsRequest request) {
        return controller.run(machine -> machine.alterUsers(request, new byte[32], Permissions.ALL)).results().stream()
                .map(result -> ErrorCode.of(result.errorCode()))
                .toList();
    }

    private ErrorCode createAcl(String principal, Operation operation, byte permission) {
        var request = new CreateAclsRequest(List.of(new CreateAclsRequest.Creation(
                ResourceType.CLUSTER.code(),
                ResourceType.CLUSTER_NAME,
                LITERAL,
                principal,
                "*",
                operation.code(),
                permission)));
        return ErrorCode.of(controller
                .run(machine -> machine.acls(NO_SUPER_USER).create(request))
                .results()
                .getFirst()
                .errorCode());
    }

    private ErrorCode deleteAcls(String principal) {
        var request =
                new DeleteAclsRequest(List.of(new DeleteAclsRequest.Filter(ANY, null, ANY, principal, null, ANY, ANY)));
        return ErrorCode.of(controller
                .run(machine -> machine.acls(NO_SUPER_USER).delete(request))
                .filterResults()
                .getFirst()
                .errorCode());
    }
}

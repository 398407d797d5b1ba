package io.flotilla.broker.authn;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jwt.JWTClaimsSet;
import io.flotilla.broker.LoggedLines;
import io.flotilla.broker.security.Groups;
import io.flotilla.broker.security.Principal;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourcePattern;
import io.flotilla.broker.security.acl.ResourceType;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

final class GroupsClaimTest {
    private static final SaslStep.Success LOGIN = new SaslStep.Success("ann", "", 1_000);

    private Acls acls = Acls.NONE;
    private final MissingClaims missing = new MissingClaims(() -> acls);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            groups                  | {'groups':['b','a','b']}                    | a;b
            groups                  | {'groups':'CN=Ops Team,DC=example'}         | CN=Ops Team,DC=example
            groups                  | {'groups':['/sales/admins','/ops/admins']}  | /ops/admins;/sales/admins
            groups                  | {}                                          | ``
            groups                  | {'groups':null}                             | ``
            groups                  | {'groups':['a'],'_claim_names':{'x':'s'}}   | a
            a.b                     | {'a.b':['flat'],'a':{'b':['nested']}}       | flat
            https://example.com/g   | {'https://example.com/g':['a']}             | a
            /realm_access/roles     | {'realm_access':{'roles':['a']}}            | a
            /realm_access/roles     | {}                                          | ``
            /a~1b/~01               | {'a/b':{'~1':'a'}}                          | a
                                    | {'groups':7,'_claim_names':{'groups':'s'}}  | ``
            """)
    void readsWholeNames(String claim, String token, String groups) throws ParseException {
        assertThat(String.join(
                        ";", ((SaslStep.Success) read(claim, token)).groups().names()))
                .isEqualTo(groups);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            groups  | {'groups':7}                                   | list of texts
            groups  | {'groups':{'a':'b'}}                           | list of texts
            groups  | {'groups':['a',null]}                          | list of texts
            groups  | {'groups':['a',['b']]}                         | list of texts
            /a/b    | {'a':[{'b':'c'}]}                              | not inside a JSON object
            groups  | {'_claim_names':{'groups':'s'}}                | left out
            /groups | {'groups':['a'],'_claim_names':{'groups':'s'}} | left out
            groups  | {'hasgroups':true}                             | left out
            """)
    void refusesATokenWhoseGroupsAreUncertain(String claim, String token, String reason) throws ParseException {
        assertThat(((SaslStep.Failure) read(claim, token)).reason()).contains(claim, reason);
    }

    @Test
    void neverShortensTheListOrAName() {
        GroupsClaim claim = new GroupsClaim("g", false, missing);
        List<String> names = IntStream.range(0, 501).mapToObj(String::valueOf).toList();

        assertThat(((SaslStep.Success) claim.addTo(LOGIN, Map.of("g", names.subList(0, 500))))
                        .groups()
                        .names())
                .hasSize(500);
        assertThat(claim.addTo(LOGIN, Map.of("g", names))).isInstanceOf(SaslStep.Failure.class);
        assertThat(claim.addTo(LOGIN, Map.of("g", "x".repeat(GroupsClaim.MAX_NAME_CHARS + 1))))
                .isInstanceOf(SaslStep.Failure.class);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"grups", "/realm/groups"})
    void aMissingClaimIsReportedOnceIfAnAclDeniesAGroup(String claim) throws ParseException {
        String token = "{'groups':['interns'],'realm':{}}";
        Acl denial = new Acl(
                new ResourcePattern(ResourceType.TOPIC, false, "pay"),
                Principal.group("interns"),
                "*",
                Operation.READ,
                false);
        try (LoggedLines log = new LoggedLines(MissingClaims.class)) {
            acls = acls.plus(denial).plus(denial).minus(denial);
            read(claim, token);
            acls = acls.plus(denial);
            read("groups", "{'groups':[]}");
            assertThat(log.lines()).isEmpty();

            assertThat(((SaslStep.Success) read(claim, token)).groups()).isEqualTo(Groups.UNKNOWN);
            read(claim, token);
            assertThat(log.lines()).singleElement().asString().contains("'ann'", "'groups,realm'");
        }
    }

    @Test
    void aRequiredClaimMayBeEmptyButNotMissing() {
        GroupsClaim claim = new GroupsClaim("g", true, missing);
        assertThat(claim.addTo(LOGIN, Map.of("g", List.of()))).isEqualTo(LOGIN);
        assertThat(claim.addTo(LOGIN, Map.of("groups", "interns"))).isInstanceOf(SaslStep.Failure.class);
    }

    private SaslStep read(String claim, String token) throws ParseException {
        return new GroupsClaim(claim, false, missing)
                .addTo(LOGIN, JWTClaimsSet.parse(token.replace('\'', '"')).getClaims());
    }
}

package io.flotilla.itests.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.console.Console;
import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.SaslBroker;
import io.flotilla.testing.Await;
import java.net.InetAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import no.nav.security.mock.oauth2.OAuth2Config;
import no.nav.security.mock.oauth2.token.DefaultOAuth2TokenCallback;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.TakesScreenshot;

/** The command, the console and kafka-python with groups from mock-oauth2-server. */
@Tag("full")
final class TokenGroupsTest {
    private static MockOAuth2Server issuer;
    private static SaslBroker broker;
    private static Cli cli;

    @BeforeAll
    static void start() throws Exception {
        issuer = new MockOAuth2Server(new OAuth2Config());
        issuer.start(InetAddress.getLoopbackAddress(), 0);
        broker = new SaslBroker(
                "token-groups",
                Map.of(
                        "sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER",
                        "sasl.oauthbearer.jwks.endpoint.url",
                                issuer.jwksUrl("ours").toString(),
                        "sasl.oauthbearer.expected.issuer",
                                issuer.issuerUrl("ours").toString(),
                        "sasl.oauthbearer.expected.audience", "flotilla",
                        "listener.name.sasl_ssl.oauthbearer.sasl.oauthbearer.groups.claim.name", "groups",
                        "group.initial.rebalance.delay.ms", "0",
                        "offsets.topic.num.partitions", "1",
                        "console.listener", "127.0.0.1:0",
                        "console.oidc.client.id", "console",
                        "console.oidc.client.secret", "s3cret"));
        cli = broker.cli();
        broker.createTopic("sales.eu");
        broker.createTopic("sales.pay");
        cli.out("acl create --principal Group:sales --producer --consumer --topic sales. --prefixed");
        cli.out("acl create --principal Group:sales --operation read --group *");
        cli.out("acl create --principal Group:interns --deny --operation all --topic sales.pay");
    }

    @AfterAll
    static void stop() {
        broker.close();
        issuer.shutdown();
    }

    @Test
    void explainNamesWhatDecides() {
        Command.Result intern = cli.run(
                "acl explain --user ann --member-of sales --member-of interns --operation read --topic sales.eu --topic sales.pay --topic other");
        assertThat(intern.exit()).isEqualTo(3);
        assertThat(intern.output())
                .containsSubsequence(
                        "allowed", "ALLOW Group:sales READ on PREFIXED sales.",
                        "denied", "DENY Group:interns ALL on LITERAL sales.pay",
                        "denied", "allow.everyone.if.no.acl.found is false");
        assertThat(cli.run("acl explain --user sales --topic sales.eu").output())
                .contains("none of the resource's ACLs")
                .doesNotContain("allowed");
        assertThat(cli.out("acl explain --cluster")).contains("User:admin is in super.users");

        JsonNode member = cli.json("acl explain --principal Group:sales --operation write --topic sales.pay");
        assertThat(member.at("/decisions/0/acl"))
                .isEqualTo(cli.json("acl list --principal Group:sales --operation write")
                        .get(0));
    }

    @Test
    void createWarnsOfPrincipalsThatNobodyHas() {
        String create = "acl create --operation read --topic unused ";
        assertThat(cli.run(create + "--principal Group:a").orFail().errors()).isEmpty();
        assertThat(cli.run(create + "--principal group:a").orFail().errors()).contains("match nobody");
        assertThat(cli.run(create + "--principal Group:*").orFail().errors()).contains("no wildcard");
        assertThat(cli.run(create + "--user Group:a").orFail().errors()).contains("is a user");
    }

    @Test
    void kafkaPythonProducesAndConsumesWithAGroupsRights() {
        InstalledClients.assumeKafkaPython();
        String token = issuer.issueToken("ours", "client", ann(Map.of("groups", "sales"), 3600))
                .serialize();

        assertThat(broker.python("sales.eu", "OAUTHBEARER", token)
                        .run()
                        .orFail()
                        .lines())
                .containsExactly("from python");
    }

    @Test
    void theConsoleShowsTheGroupsAndFollowsARenewedToken() throws Exception {
        Map<String, Object> claims = new ConcurrentHashMap<>(Map.of("groups", List.of("sales", "<b>R&D</b>")));
        try (Browser browser = new Browser();
                Console console = broker.startConsole()) {
            String url = "https://127.0.0.1:" + console.port();
            browser.open(url + "/topics");
            issuer.enqueueCallback(ann(claims, 10));
            browser.find("#sso").click();
            browser.awaitText("sales.pay");
            browser.click("ann");
            browser.awaitText("Group:<b>R&D</b>");
            Files.write(
                    broker.data.resolveSibling("account.png"),
                    ((TakesScreenshot) browser.driver()).getScreenshotAs(OutputType.BYTES));

            claims.put("groups", List.of("sales", "interns"));
            Await.until("the console has renewed the token", () -> {
                browser.open(url + "/account");
                return browser.text().contains("Group:interns");
            });

            browser.open(url + "/topics");
            assertThat(browser.text()).contains("sales.eu").doesNotContain("sales.pay");
        }
    }

    private static DefaultOAuth2TokenCallback ann(Map<String, Object> claims, long seconds) {
        return new DefaultOAuth2TokenCallback("ours", "ann", "JWT", List.of("flotilla"), claims, seconds);
    }
}

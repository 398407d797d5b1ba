package io.flotilla.itests.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs every step of {@code docs/operate/production.md} as printed, and then checks the cluster that results. */
@Tag("full")
final class ProductionGuideTest {
    private static final Path GUIDE = Path.of("..", "docs", "operate", "production.md");
    private static final String ADMIN = "admin";
    private static final List<String> BROKERS = List.of("broker-1", "broker-2", "broker-3");
    private static final List<String> ALL = List.of(ADMIN, "broker-1", "broker-2", "broker-3");

    private static Machines machines;
    private static String rollingRestart;

    @BeforeAll
    static void followTheGuide() throws IOException {
        assumeTrue(Command.of("id", "prometheus").works(), "the guide needs Debian's package prometheus");
        machines = new Machines(TestDirectory.empty("production-guide"), ALL);
        List<Step> steps = Step.allOf(GUIDE);
        for (Step step : steps) {
            machinesOf(step).parallelStream().forEach(machine -> follow(step, machine));
        }
        rollingRestart = steps.get(steps.size() - 1).code();
    }

    @AfterAll
    static void stopMachines() {
        if (machines != null) {
            machines.close();
        }
    }

    private static List<String> machinesOf(Step step) {
        if (step.instruction().startsWith("On all four machines")) {
            return ALL;
        }
        return step.instruction().startsWith("On each broker") ? BROKERS : List.of(ADMIN);
    }

    private static void follow(Step step, String machine) {
        Await.untilAsserted(step.repeats() ? Duration.ofMinutes(2) : Duration.ZERO, () -> {
            Command.Result result = machines.shell(machine, step.script()).run();
            String description = machine + ": " + step.instruction() + result;
            assertThat(result.exit()).as(description).isZero();
            assertThat(result.output()).as(description).contains(step.expected());
        });
    }

    @Test
    void prometheusScrapesEveryBrokerAndLoadsTheAlerts() {
        Await.untilAsserted(() -> {
            assertThat(query("sum(up)")).contains("=> 3");
            assertThat(query("count({topic=\"orders\"}) by (instance)")).contains(BROKERS);
        });
        assertThat(run(ADMIN, "curl -fsS http://127.0.0.1:9090/api/v1/rules")).contains("FlotillaClusterDown");
    }

    @Test
    void nobodyReadsMetricsWithoutTheToken() {
        assertThat(run(ADMIN, "curl -s -w '%{http_code}' http://broker-1:9644/metrics"))
                .endsWith("401")
                .doesNotContain("orders");
        assertThat(run("broker-1", "curl -sS http://admin:9090 2>&1 || true")).contains("Failed to connect");
    }

    @Test
    void theApplicationKeepsItsRecordAndHasOnlyItsRights() {
        String shop = " --command-config shop.properties";
        assertThat(run(ADMIN, "flotilla consume orders --group billing --from-beginning --max-messages 1" + shop))
                .isEqualTo("hello\n");
        assertThat(run(ADMIN, "! flotilla topic create refunds" + shop + " 2>&1"))
                .containsIgnoringCase("authoriz");
    }

    @Test
    void theAdminLogsInToTheConsole() {
        String topics = run(ADMIN, """
                browse() { curl -fsSL --cacert ca.pem -b /tmp/cookies -c /tmp/cookies "$@"; }
                csrf=$(browse https://broker-2:9744/login | sed -n 's/.*name="csrf" value="\\([^"]*\\)".*/\\1/p')
                browse -o /dev/null -d "csrf=$csrf&user=admin&password=$(cat secrets/admin-password)" https://broker-2:9744/login
                browse https://broker-2:9744/topics
                """);
        assertThat(topics).contains("orders");
    }

    @Test
    void noPropertiesFileHoldsASecret() {
        assertThat(
                        run(
                                ADMIN,
                                "for secret in secrets/*; do grep -rlFf $secret --include '*.properties' . || [ $? = 1 ]; done"))
                .isEmpty();
    }

    @Test
    void otherAccountsHaveNoAccessToTheBrokersFiles() {
        for (String path : List.of("/etc/flotilla/secrets/broker-secret", "/var/lib/flotilla/data")) {
            assertThat(run("broker-1", "test -e " + path + "; ! runuser -u nobody -- stat " + path + " 2>&1"))
                    .contains("Permission denied");
        }
    }

    @Test
    void theRollingRestartEndsAtOnceWithAWrongPassword() {
        Command.Result result =
                machines.shell(ADMIN, """
                export XDG_CONFIG_HOME=/tmp/wrong-password
                sed 's/password="/&wrong/' admin.properties > /tmp/wrong.properties
                flotilla profile create production --command-config /tmp/wrong.properties
                """ + rollingRestart).within(Await.SOON).run();

        assertThat(result.exit()).isOne();
        assertThat(result.errors()).containsIgnoringCase("password");
        assertThat(result.output()).doesNotContain("Waiting for broker");
    }

    /** The real wait would take ten minutes, so functions replace the refusal and the pause. */
    @Test
    void theRollingRestartGivesUpIfABrokerMayNeverStop() {
        Command.Result result = machines.shell(
                        ADMIN, "flotilla() { echo refused; return 3; }; sleep() { :; }\n" + rollingRestart)
                .run();

        assertThat(result.exit()).isOne();
        assertThat(result.lines()).hasSize(120).containsOnly("refused");
    }

    private static String query(String expression) {
        return run(ADMIN, "promtool query instant http://127.0.0.1:9090 '" + expression + "'");
    }

    private static String run(String machine, String script) {
        return machines.shell(machine, script).run().orFail().output();
    }
}

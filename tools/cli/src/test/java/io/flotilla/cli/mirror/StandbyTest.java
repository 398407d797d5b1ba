package io.flotilla.cli.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.cli.Flotilla;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two clusters swap roles, and keep their schemas, rights and settings. */
@Tag("ci")
class StandbyTest {
    @TempDir
    Path dir;

    private OneBroker primary;
    private OneBroker standby;

    private record Result(int exit, String output) {}

    @BeforeEach
    void start() throws Exception {
        String one = FreePorts.address();
        String other = FreePorts.address();
        primary = start("primary", one, "standby", other);
        standby = start("standby", other, "primary", one);
    }

    private OneBroker start(String name, String address, String source, String sourceAddress) throws Exception {
        return OneBroker.start(
                dir.resolve(name),
                "PLAINTEXT",
                address,
                Map.of(
                        "mirror.link." + source + ".bootstrap.servers",
                        sourceAddress,
                        "mirror.sync.interval.ms",
                        "100",
                        "mirror.promotion.quiet.ms",
                        "100",
                        "offsets.topic.num.partitions",
                        "1",
                        "schema.registry.listener",
                        FreePorts.address(),
                        "remote.log.storage.system.enable",
                        "true",
                        "remote.storage.url",
                        Files.createDirectories(dir.resolve(name + "-store"))
                                .toUri()
                                .toString(),
                        "authorizer.class.name",
                        AuthorizerProperties.STANDARD,
                        "super.users",
                        "User:ANONYMOUS"));
    }

    @AfterEach
    void stop() {
        standby.close();
        primary.close();
    }

    @Test
    void aFailoverReusesNoSchemaIdAndTheOldPrimaryFollowsTheRegistry() throws Exception {
        register(primary, "Order");
        assertThat(must(standby, "mirror create primary --topics .*")).doesNotContain("leaves out");
        await(standby, "schema list", "Order");
        pause();
        int lost = register(primary, "Payment");
        failOver();
        assertThat(register(standby, "Refund")).isGreaterThan(lost);

        assertThat(must(primary, "mirror create standby --topics .*")).contains("of _schemas-0");
        must(primary, "mirror recopy standby --yes");

        assertThat(await(primary, "schema list", "Refund")).contains("Order").doesNotContain("Payment");
    }

    @Test
    void aLinkWithoutTheSchemasSaysSoAndCanStillGetThem() throws Exception {
        int order = register(primary, "Order");
        must(primary, "topic create orders -p 1");
        assertThat(must(standby, "mirror create primary --topics orders")).contains("leaves out the source's schemas");
        await(standby, "topic list", "orders");
        assertThat(register(standby, "Refund")).isGreaterThan(order);

        must(standby, quoted(await(standby, "mirror status primary", "leaves out"), "mirror update"));
        assertThat(must(standby, "mirror recopy primary --yes")).contains("no topic to copy again");
        must(standby, quoted(await(standby, "mirror status primary", "own schemas"), "mirror recopy") + " --yes");

        await(standby, "schema list", "Order");
        await(standby, "mirror status primary", status -> !status.contains("Warning"));
    }

    @Test
    void aDrillFreezesOnlyItsOwnAclsAndHealthNamesAFrozenDenial() {
        must(primary, "topic create orders -p 1");
        must(primary, "topic create canary -p 1");
        must(primary, "acl create --user leaver --consumer --topic orders --group billing");
        must(standby, "mirror create primary --topics .* --acls");
        await(standby, "topic list", topics -> topics.contains("canary") && topics.contains("orders"));
        must(standby, "mirror failover primary --topics canary --yes");

        must(primary, "acl create --user tester --operation write --deny --topic canary");
        must(primary, "acl delete --user leaver");
        must(primary, "acl create --user intern --operation read --deny --topic payments");
        must(primary, "topic create payments -p 1");
        await(standby, "topic list", "payments");
        assertThat(must(standby, "acl list")).contains("intern").doesNotContain("leaver", "tester");

        must(primary, "acl create --user clerk --operation read --deny --topic *");
        await(standby, "cluster health", "denials are not copied");
        must(standby, "topic delete canary");
        await(standby, "acl list", "clerk");
    }

    @Test
    void revocationsFollowASwitchAndStatusNamesTheRightsThatOnlyTheMirrorHas() {
        must(primary, "topic create salaries -p 1");
        for (String user : new String[] {"early", "late", "staying"}) {
            must(primary, "acl create --operation read --topic sal --prefixed --user " + user);
        }
        must(standby, "mirror create primary --topics .* --acls");
        await(standby, "topic list", "salaries");
        must(standby, "mirror promote primary --yes");
        must(standby, "mirror delete primary");
        must(standby, "acl delete --user early");
        must(primary, "mirror create standby --topics .* --acls");
        must(standby, "acl delete --user late");

        await(primary, "acl list", acls -> !acls.contains("late"));
        must(primary, quoted(await(primary, "mirror status standby", "User:early"), "acl delete"));
        assertThat(must(primary, "acl list")).contains("staying").doesNotContain("early");
    }

    @Test
    void aRecopyListsEachUncopiedRangeAndKeepsTheTopicsOwnSettings() {
        must(
                primary,
                "topic create orders -p 3 -c remote.storage.enable=true -c backup.enable=true -c deletion.protection=true");
        must(primary, "topic create intact -p 1");
        produce(primary, "copied\n", 0);
        must(standby, "mirror create primary --topics .*");
        await(standby, "consume orders --from-beginning --until-end", "copied");
        await(standby, "topic list", "intact");
        pause();
        produce(primary, "first\nsecond\n", 0);
        produce(primary, "third\n", 2);
        failOver();
        produce(standby, "new\n", 0);
        assertThat(must(primary, "mirror create standby --topics .*")).contains("`flotilla mirror recopy standby`");
        await(primary, "cluster health", "topics have no mirror: orders");

        assertThat(run(primary, "mirror recopy standby --yes", "").output()).contains("protected against deletion");
        must(primary, "topic alter orders -c deletion.protection=false");
        String preview = must(primary, "mirror recopy standby");
        assertThat(preview)
                .contains("offsets 1 to 2 of orders-0", "offsets 0 to 0 of orders-2", "Nothing was changed")
                .containsPattern("copies [1-9][\\d,]+ bytes")
                .doesNotContain("orders-1", "intact");
        assertThat(must(primary, quoted(preview, "consume").split(" > ", -1)[0]))
                .contains("first", "second")
                .doesNotContain("copied");

        must(primary, "mirror recopy standby --yes");
        assertThat(await(primary, "consume orders --from-beginning --until-end", "new")
                        .lines())
                .containsExactly("copied", "new");
        assertThat(must(primary, "topic describe orders"))
                .contains("remote.storage.enable=true", "backup.enable=true", "deletion.protection=true");
    }

    @Test
    void aRecopyNamesTheOldRecordsThatTheSourceHasDeleted() {
        must(primary, "topic create orders -p 1");
        produce(primary, "oldest\nolder\nkept\n", 0);
        must(standby, "mirror create primary --topics .*");
        await(standby, "consume orders --from-beginning --until-end", "kept");
        failOver();
        produce(primary, "late\n", 0);
        must(primary, "mirror create standby --topics .*");
        assertThat(must(primary, "mirror recopy standby")).doesNotContain("has deleted");

        must(standby, "topic trim orders --partition 0 --before-offset 2 --yes");

        String preview = must(primary, "mirror recopy standby");
        assertThat(preview).contains("has deleted offsets 0 to 1 of orders-0");
        String save = quoted(preview.substring(preview.indexOf("has deleted")), "consume");
        assertThat(must(primary, save.split(" > ", -1)[0]))
                .contains("oldest", "older")
                .doesNotContain("kept");
    }

    @Test
    void aRecopySparesTheClusterThatWasPromotedLast() {
        must(primary, "topic create orders -p 1");
        must(standby, "mirror create primary --topics .*");
        await(standby, "topic list", "orders");
        must(standby, "mirror promote primary --yes");
        must(standby, "mirror delete primary");
        produce(standby, "there\n", 0);
        must(primary, "mirror create standby --topics .*");
        must(primary, "mirror promote standby --yes");
        produce(primary, "back\n", 0);

        assertThat(must(primary, "mirror recopy standby --yes")).contains("the source's topic is the outdated one");
        assertThat(must(primary, "consume orders --from-beginning --until-end").lines())
                .containsExactly("there", "back");
    }

    @Test
    void aLinkWithoutOptionsCopiesTheGroupsOfItsTopics() {
        createGroup("orders", "billing");
        must(standby, "mirror create primary --topics orders");
        await(standby, "topic list", "orders");

        must(standby, "mirror promote primary --yes");

        assertThat(must(standby, "consume orders --group billing --max-messages 1 --timeout-ms 30000"))
                .contains("waiting")
                .doesNotContain("done");
    }

    @ParameterizedTest
    @ValueSource(strings = {"promote", "failover"})
    void leavingAGroupBehindNeedsConsent(String action) {
        createGroup("orders", "billing");
        createGroup("payments", "audit");
        must(standby, "mirror create primary --topics orders|payments --groups audit");
        await(standby, "mirror status primary", "group billing would start here without a position in orders");

        Result refused = run(standby, "mirror " + action + " primary --yes", "");
        assertThat(refused.exit()).isOne();
        assertThat(refused.output()).contains("group billing", "--without-groups");
        assertThat(run(standby, "produce orders", "early\n").output()).contains("read-only mirror");

        must(standby, "mirror " + action + " primary --topics payments --yes");
        must(standby, "mirror " + action + " primary --without-groups --yes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"promote --allow-split-groups", "failover"})
    void aGroupThatThisClusterUsesForOtherTopicsIsNotLeftBehind(String action) {
        createGroup("orders", "billing");
        must(primary, "topic create refunds -p 1");
        must(primary, "group seek billing --to-offset 0 --topic refunds");
        createGroup("payments", "audit");
        must(standby, "topic create local -p 1");
        must(standby, "group seek billing --create consumer --to-end --topic local");
        must(standby, "mirror create primary --topics orders|refunds|payments");
        await(standby, "mirror status primary", "group billing would start here without a position in orders, refunds");

        for (String topic : new String[] {"orders", "refunds"}) {
            Result refused = run(standby, "mirror " + action + " primary --yes --topics " + topic, "");
            assertThat(refused.exit()).isOne();
            assertThat(refused.output()).contains("without a position", "--without-groups");
        }

        must(standby, "mirror " + action + " primary --topics payments --yes");
        must(standby, "mirror " + action + " primary --without-groups --yes");
    }

    @Test
    void aGroupThatHasMovedHereWithItsPositionStopsNoFailover() {
        createGroup("orders", "billing");
        must(standby, "mirror create primary --topics orders");
        await(standby, "group describe billing", output -> output.matches("(?s).*orders +0 +1 +2 .*"));
        must(standby, "group seek billing --to-end --topic orders");
        await(standby, "mirror status primary", "has had a member or a commit");

        must(standby, "mirror failover primary --yes");
    }

    @Test
    void aLinkThatCannotTellWhichGroupsItLeavesBehindNeedsConsent() throws Exception {
        createGroup("orders", "billing");
        must(standby, "mirror create primary --topics orders --groups=");
        assertThat(must(standby, "mirror create primary --topics orders")).contains("Created");
        await(standby, "mirror status primary", "group billing");
        primary.close();
        standby.close();
        standby = start("standby", standby.address(), "primary", primary.address());

        assertThat(run(standby, "mirror failover primary --yes", "").output())
                .contains("cannot tell", "--without-groups");
        must(standby, "mirror failover primary --without-groups --yes");
    }

    @Test
    void aLinkOfAllGroupsThatHasForgottenWhomItLeavesBehindNeedsConsent() throws Exception {
        createGroup("orders", "billing");
        must(standby, "topic create local -p 1");
        must(standby, "group seek billing --create consumer --to-end --topic local");
        must(standby, "mirror create primary --topics orders");
        await(standby, "mirror status primary", "group billing would start here without a position in orders");
        primary.close();
        standby.close();
        standby = start("standby", standby.address(), "primary", primary.address());

        assertThat(run(standby, "mirror failover primary --yes", "").output())
                .contains("cannot tell", "--without-groups");
        must(standby, "mirror failover primary --without-groups --yes");
    }

    @Test
    void aLinkThatHasReachedItsSourceSinceARestartNeedsNoConsent() throws Exception {
        createGroup("orders", "billing");
        must(standby, "mirror create primary --topics orders");
        standby.close();
        standby = start("standby", standby.address(), "primary", primary.address());
        await(standby, "mirror status primary --json", status -> status.matches("(?s).*\"lastSync\\w*\": [^n].*"));
        primary.close();

        must(standby, "mirror failover primary --yes");
    }

    @Test
    void aPrimaryThatReturnsIsClosedUntilItIsReopenedOrPromoted() throws Exception {
        register(primary, "Order");
        must(primary, "topic create orders -p 1");
        must(primary, "topic create payments -p 1");
        must(primary, "topic create local -p 1");
        must(standby, "mirror create primary --topics orders|payments|_schemas");
        await(standby, "schema list", "Order");
        await(standby, "topic list", topics -> topics.contains("orders") && topics.contains("payments"));
        pause();
        primary.close();
        assertThat(must(standby, "mirror failover primary"))
                .contains("closes these topics there", "Nothing was changed");
        assertThat(must(standby, "mirror failover primary --yes")).containsOnlyOnce("closes these topics there");
        standby.close();
        standby = start("standby", standby.address(), "primary", primary.address());
        primary = start("primary", primary.address(), "standby", standby.address());

        await(primary, "cluster health", "refuse writes: _schemas, orders, payments");
        assertThat(run(primary, "produce orders", "late\n").output()).contains("a standby has taken it over");
        assertThat(run(primary, "produce local", "kept\n").exit()).isZero();
        assertThat(must(primary, "mirror reopen")).contains("orders, payments", "Nothing was changed");
        must(primary, "mirror reopen --topics payments --yes");

        must(primary, "mirror create standby --topics orders");
        must(primary, "mirror promote standby --yes");
        produce(primary, "back\n", 0);
        assertThat(run(primary, "produce payments", "reopened\n").exit()).isZero();
    }

    @Test
    void aPreviewClosesNothingAndHealthNamesOnlySomeOfManyClosedTopics() throws Exception {
        for (int i = 10; i < 22; i++) {
            must(primary, "topic create t" + i + " -p 1");
        }
        must(primary, "topic create previewed -p 1");
        must(standby, "mirror create primary --topics t.*|previewed");
        await(standby, "topic list", topics -> topics.contains("t21") && topics.contains("previewed"));
        primary.close();
        must(standby, "mirror failover primary --topics previewed");
        must(standby, "mirror failover primary --topics t.* --yes");
        primary = start("primary", primary.address(), "standby", standby.address());

        assertThat(await(primary, "cluster health", "t19 and more")).doesNotContain("t20");
        assertThat(run(primary, "produce previewed", "kept\n").exit()).isZero();
    }

    @Test
    void aDrillAgainstALivingPrimaryClosesNothing() {
        must(primary, "topic create orders -p 1");
        must(standby, "mirror create primary --topics orders");
        await(standby, "topic list", "orders");

        assertThat(must(standby, "mirror failover primary --yes")).doesNotContain("closes these topics");

        produce(primary, "late\n", 0);
        await(standby, "mirror status primary", "beyond the promotion");
        produce(primary, "later\n", 0);
    }

    /** Creates a topic on the primary, with one record that the group has read and one that waits. */
    private void createGroup(String topic, String group) {
        must(primary, "topic create " + topic + " -p 1");
        assertThat(run(primary, "produce " + topic, "done\n").exit()).isZero();
        must(primary, "group seek " + group + " --create consumer --to-end --topic " + topic);
        assertThat(run(primary, "produce " + topic, "waiting\n").exit()).isZero();
    }

    private void pause() {
        must(standby, "mirror pause primary");
        await(
                standby,
                "mirror status primary --partitions",
                status -> !status.matches("(?s).*(copying|caught up|starting).*"));
    }

    private void failOver() {
        must(standby, "mirror failover primary --yes");
        must(standby, "mirror delete primary");
    }

    private int register(OneBroker cluster, String name) throws Exception {
        Path file = Files.writeString(
                dir.resolve(name + ".avsc"), "{\"type\":\"record\",\"name\":\"" + name + "\",\"fields\":[]}");
        Matcher id = Pattern.compile("\\bid (\\d+)").matcher(must(cluster, "schema register " + name + " " + file));
        assertThat(id.find()).isTrue();
        return Integer.parseInt(id.group(1));
    }

    private static void produce(OneBroker cluster, String lines, int partition) {
        assertThat(run(cluster, "produce orders --partition " + partition, lines)
                        .exit())
                .isZero();
    }

    /** Returns the first command with this start that the text advises. */
    private static String quoted(String text, String start) {
        Matcher command = Pattern.compile("`flotilla (" + start + "[^`]*)`").matcher(text);
        assertThat(command.find()).as(text).isTrue();
        return command.group(1).replace("'", "");
    }

    private static String await(OneBroker cluster, String command, String text) {
        return await(cluster, command, output -> output.contains(text));
    }

    private static String await(OneBroker cluster, String command, Predicate<String> holds) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        String output = run(cluster, command, "").output();
        while (!holds.test(output) && System.nanoTime() < deadline) {
            KafkaClient.pause(100);
            output = run(cluster, command, "").output();
        }
        assertThat(output).matches(holds);
        return output;
    }

    private static String must(OneBroker cluster, String command) {
        Result result = run(cluster, command, "");
        assertThat(result.exit()).as("%s: %s", command, result.output()).isZero();
        return result.output();
    }

    private static Result run(OneBroker cluster, String command, String input) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        String[] words = command.replaceFirst("( -- |$)", " -b " + cluster.address() + "$1")
                .split(" ");
        int exit = Flotilla.run(new ByteArrayInputStream(input.getBytes(UTF_8)), out, out, words);
        return new Result(exit, out.toString(UTF_8));
    }
}

package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.local.ClusterPlan;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.BrokerConfigs;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.admin.Transactions;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupMember;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.Seek;
import io.flotilla.client.preview.ClusterName;
import io.flotilla.client.records.ProducerIdentity;
import io.flotilla.client.records.TransactionRequests;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.client.topics.Topics;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The actions that delete or skip records, each on a real broker. {@link ActionListTest} sees to it that none is missing. Each test
 * has its own topic and group, both written {@code @}: four records, of which two are three days old, and an offset after the first.
 */
@Tag("ci")
class DeletingActionsTest {
    private static final String CLEAN = "cluster start --clean";
    private static final String FAILOVER = "mirror failover source";

    @TempDir
    static Path dir;

    private static ConsoleFixture source;
    private static ConsoleFixture cluster;
    private static ConsoleFixture.Visitor browser;
    private static KafkaClient client;
    private static String address;
    private static String clusterId;
    private static int tests;

    private String name;

    /** A command, a part of its preview, and the commands that come before it. */
    record Action(String line, String preview, List<String> preparation) {
        Action(String line, String preview, String... preparation) {
            this(line, preview, List.of(preparation));
        }
    }

    /**
     * An action of the console.
     *
     * @param page what shows the preview; null if the route does, when the form lacks the confirmation
     */
    record Form(String route, String fields, String page, String preview) {}

    private record Run(int code, String out, String err) {}

    static Stream<Action> asking() {
        String half = "about 2 of 4 records";
        String held = "topic alter @ -c retention.hold.groups=@ -c retention.ms=1d";
        String compacted = "topic alter @ -c cleanup.policy=compact -c min.compaction.lag.ms=9d";
        return Stream.of(
                new Action("topic delete @", "Topic @ is deleted with about 4 records"),
                new Action("topic delete @", "Group @ loses its offsets in topic @, where it has about 3 records"),
                new Action("topic trim @ --before-offset 3", "Group @ loses about 2 records that it has not read"),
                new Action("topic alter @ -c cleanup.policy=compact", "every record without a key in topic @"),
                new Action("topic alter @ -c retention.ms=1d", "only whole segments"),
                new Action("topic trim @ --before-time 1d", "24 h 0 min ago"),
                new Action("topic trim @ --before-offset 2 --json", half),
                new Action("topic trim @ --all", "CAUTION: The trim empties 1 partition of topic @"),
                new Action("topic trim @ --before-time 2999-01-01", "CAUTION: The time is 2999-01-01 00:00:00"),
                new Action("topic alter @ -c retention.ms=1d", half),
                new Action("topic alter @ -c retention.bytes=0", "CAUTION: The change empties"),
                new Action("topic alter @ -c cleanup.policy=compact", "all but the newest record of each key"),
                new Action("topic alter @ --delete-config min.compaction.lag.ms", "all but the newest", compacted),
                new Action("topic alter @ -c delete.retention.ms=1", "tombstones sooner", compacted),
                new Action("topic alter @ --delete-config retention.hold.groups", half, held),
                new Action("topic alter @ -c retention.hold.ms=0", half, held),
                new Action(
                        "topic alter @ --delete-config retention.ms",
                        half,
                        "topic alter @ -c retention.ms=-1",
                        "cluster config set log.retention.ms=1d"),
                new Action(
                        "topic alter @ -c backup.enable=false",
                        "backup of topic @",
                        "topic alter @ -c backup.enable=true"),
                new Action(
                        "topic alter @ -c remote.storage.enable=false -c remote.log.delete.on.disable=true",
                        "only the object store has",
                        "topic alter @ -c remote.storage.enable=true"),
                new Action("cluster config set log.retention.ms=1d", half + " in topic @"),
                new Action("cluster config set log.retention.ms=1d --broker 1", half),
                new Action("cluster config set log.retention.bytes=0", "expires about 4 of 4 records"),
                new Action("cluster config set log.cleanup.policy=compact", "each key in topic @"),
                new Action(
                        "cluster config set log.backup.enable=false",
                        "backup of topic @",
                        "cluster config set log.backup.enable=true"),
                new Action("cluster config set remote.storage.delete.delay.ms=1h", "cannot be restored"),
                new Action("cluster config set offsets.retention.minutes=60", "idle for 60 minutes"),
                new Action(
                        "cluster config unset log.retention.ms --broker 1",
                        half,
                        "cluster config set log.retention.ms=30d --broker 1",
                        "cluster config set log.retention.ms=1d"),
                new Action(
                        "cluster config unset log.cleanup.paused",
                        half,
                        "cluster config set log.cleanup.paused=true log.retention.ms=1d"),
                new Action("group seek @ --to-end", "Group @ skips about 3 records of topic @"),
                new Action("group seek @ --shift-by 2", "skips about 2 records"),
                new Action(
                        "group seek @-share --to-end",
                        "skips about 4 records",
                        "group seek @-share --create share -t @ --to-start"),
                new Action("group delete @", "about 3 records left to read"),
                new Action("group delete-offsets @ -t @", "1 partition of topic @, where it has about 3 records left"),
                new Action("transaction abort @", "the open transaction of @ has written to 1 partition"));
    }

    /** A user is asked, and a script fails without {@code --yes}. */
    static Stream<Action> refusing() {
        return Stream.of(
                new Action("group seek @ --to-time 2999-01-01", "in the future"),
                new Action("group seek @ --to-time 1d", "skips about 1 record"),
                new Action(
                        "group seek --regex @-share --to-time 1d",
                        "skips about 2 records",
                        "group seek @-share --create share -t @ --to-start"),
                new Action("topic alter @ -p 2", "with keys, unread by group @"),
                new Action("group pause @-new", "has no offset in @-0"));
    }

    /** They change nothing without {@code --yes}. */
    static Stream<Action> showing() {
        return Stream.of(
                new Action("topic delete --regex @", "Topic @ is deleted"),
                new Action("topic alter --regex @ -c retention.ms=1d", "expires about 2 of 4 records"),
                new Action("group delete --regex @", "Group @ is deleted"),
                new Action("apply DIR/shorter.yaml", "expires about 2 of 4 records in topic @"),
                new Action(
                        "apply DIR/other.yaml --prune topics --scope @ --json",
                        "Topic @ is deleted with about 4 records"),
                new Action(
                        "schema delete @ --permanent",
                        "subject @ can no longer be decoded",
                        "schema register @ DIR/text.avsc"));
    }

    static Stream<Form> forms() {
        return Stream.of(
                new Form("/topics/{topic}/delete", "", "/topics/@/manage", "Topic @ is deleted with about 4 records"),
                new Form("/topics/{topic}/trim", "records=time&before=2999-01-01", null, "in the future"),
                new Form("/topics/{topic}/partitions", "total=2", null, "with keys, unread by group @"),
                new Form("/topics/{topic}/trim", "records=all", null, "The trim empties"),
                new Form(
                        "/topics/{topic}/settings", "name=retention.ms&value=1d", null, "expires about 2 of 4 records"),
                new Form(
                        "/topics/{topic}/settings",
                        "name=cleanup.policy&value=compact",
                        null,
                        "newest record of each key"),
                new Form("/group/seek", "id=@&to=end", "/group/seek?id=@&to=end", "skips about 3 records"),
                new Form("/group/delete", "id=@", "/group/delete?id=@", "about 3 records left to read"),
                new Form(
                        "/group/delete-offsets",
                        "id=@&topic=@",
                        "/group/delete-offsets?id=@&topic=@",
                        "about 3 records left to read"),
                new Form("/group/pause", null, "/group/pause?id=@-new", "has no offset in @-0"),
                new Form("/transaction/abort", "id=@", "/transaction/abort?id=@", "the open transaction of @"));
    }

    static Stream<String> commandLines() {
        return Stream.concat(
                Stream.of(asking(), refusing(), showing())
                        .flatMap(actions -> actions)
                        .map(Action::line),
                Stream.of(CLEAN, FAILOVER));
    }

    @BeforeAll
    static void start() throws Exception {
        source = new ConsoleFixture(dir.resolve("source"), false);
        cluster = new ConsoleFixture(
                dir.resolve("cluster"),
                false,
                Map.of(
                        "schema.registry.listener", "127.0.0.1:" + FreePorts.one(),
                        "remote.log.storage.system.enable", "true",
                        "remote.storage.url",
                                Files.createDirectory(dir.resolve("store"))
                                        .toUri()
                                        .toString(),
                        "mirror.link.source.bootstrap.servers", addressOf(source),
                        "offsets.topic.num.partitions", "1",
                        "transaction.state.log.num.partitions", "1",
                        "share.coordinator.state.topic.num.partitions", "1",
                        "group.initial.rebalance.delay.ms", "0",
                        // The tests count expired records.
                        "log.retention.check.interval.ms", "86400000"));
        browser = cluster.visitor(cluster.startConsole(Map.of()));
        address = addressOf(cluster);
        client = KafkaClient.connect(address, 30_000);
        clusterId = ClusterName.of(client).id();
        Files.writeString(dir.resolve("text.avsc"), "\"string\"");
        Files.writeString(dir.resolve("other.yaml"), "topics: {other: {partitions: 1}}");
    }

    private static String addressOf(ConsoleFixture fixture) {
        return fixture.bootstrap().replace("PLAINTEXT://", "");
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
        source.close();
    }

    @BeforeEach
    void createTopicAndGroup() throws IOException {
        name = "t" + ++tests + "x";
        Files.writeString(dir.resolve("shorter.yaml"), fill("topics:\n  @: {settings: {retention.ms: 1d}}"));
        new Topics(client).create(name, 1, 1, Map.of());
        String records = Stream.of(72, 72, 2, 1)
                .map(hours -> "{\"key\":\"k\",\"value\":\"v\",\"timestamp\":%d}\n"
                        .formatted(Instant.now().minus(Duration.ofHours(hours)).toEpochMilli()))
                .collect(Collectors.joining());
        assertThat(run(null, records, "produce @ --json -b " + address).code).isZero();
        Seek.plan(
                        client,
                        Group.empty(name, GroupType.CONSUMER),
                        List.of(new TopicPartition(name, 0)),
                        new Position.Offset(1))
                .apply();
    }

    @AfterEach
    void restoreTheDefaults() {
        if (new Topics(client).exists(name)) {
            new Topics(client).delete(name);
        }
        Configs.Change defaults = new Configs.Change(
                Map.of(),
                List.of(
                        "log.retention.ms",
                        "log.retention.bytes",
                        "log.cleanup.policy",
                        "log.cleanup.paused",
                        "log.backup.enable",
                        "remote.storage.delete.delay.ms",
                        "offsets.retention.minutes"));
        new BrokerConfigs(client).alter(1, defaults, false);
        new BrokerConfigs(client).alter(null, defaults, false);
    }

    @ParameterizedTest
    @MethodSource("asking")
    void aUserIsAskedAndAScriptIsWarned(Action action) {
        action.preparation.forEach(this::ok);
        withClients(action.line, () -> {
            String before = state();
            List<String> questions = new ArrayList<>();
            Run declined = atTerminal(action.line, questions, false);
            assertThat(questions)
                    .as(declined.err)
                    .singleElement()
                    .asString()
                    .contains(clusterId, address, fill(action.preview));
            assertThat(declined.code).isOne();
            assertThat(state()).isEqualTo(before);

            Run script = ok(action.line);
            assertThat(script.err).contains("warning: In cluster " + clusterId, fill(action.preview));
            assertThat(script.out).doesNotContain(clusterId);
            Await.until("the script's change shows", () -> !state().equals(before));
        });
    }

    @ParameterizedTest
    @MethodSource("refusing")
    void aUserIsAskedAndAScriptNeedsYes(Action action) {
        action.preparation.forEach(this::ok);
        withClients(action.line, () -> {
            String before = state();
            List<String> questions = new ArrayList<>();
            assertThat(atTerminal(action.line, questions, false).code).isOne();
            assertThat(questions).singleElement().asString().contains(clusterId, fill(action.preview));
            Run script = script(action.line);
            assertThat(script.code).isOne();
            assertThat(script.err).contains(fill(action.preview), "--yes");
            assertThat(state()).isEqualTo(before);

            ok(action.line + " --yes");
            Await.until("the change shows", () -> !state().equals(before));
        });
    }

    @ParameterizedTest
    @MethodSource("showing")
    void aCommandThatNeedsYesShowsItsPreviewWithAndWithoutIt(Action action) {
        action.preparation.forEach(this::ok);
        String before = state() + ok("schema list --deleted").out;
        assertThat(ok(action.line).err).contains(clusterId, fill(action.preview));
        assertThat(state() + ok("schema list --deleted").out).isEqualTo(before);
        assertThat(unasked(action.line + " --yes").err).contains(clusterId, fill(action.preview));
        assertThat(state() + ok("schema list --deleted").out).isNotEqualTo(before);
    }

    @ParameterizedTest
    @MethodSource("forms")
    void theConsoleShowsThePreviewBeforeItActs(Form form) {
        withClients(form.route + form.page, () -> {
            String before = state();
            String path = form.route.replace("{topic}", name);
            String posted = form.fields == null
                    ? ""
                    : browser.submit(path, fill(form.fields)).body();
            String page =
                    form.page == null ? posted : browser.get(fill(form.page)).body();
            assertThat(page).contains("data-preview", clusterId, fill(form.preview));
            assertThat(state()).isEqualTo(before);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic alter @ -c retention.ms=30d -c retention.bytes=1GiB",
                "topic alter @ -c retention.ms=4d",
                "topic alter @ -c retention.hold.groups=@ -c segment.ms=1h",
                "topic alter @ -c remote.storage.enable=true -c local.retention.ms=1",
                "topic trim @ --before-time 9d",
                "cluster config set log.retention.ms=30d offsets.retention.minutes=99999",
                "cluster config set log.retention.ms=4d",
                "cluster config set log.cleanup.paused=true",
                "cluster config unset log.retention.ms",
                "group seek @ --to-start",
                "group seek @ --to-time 9d",
                "group seek @ --to-time 1d --backward-only",
                "group seek @-2 --create consumer -t @ --to-end"
            })
    void theNearestHarmlessActionIsNotAskedAbout(String line) {
        assertThat(unasked(line).err).isEmpty();
    }

    @Test
    void aDefaultThatANearerValueHidesIsHarmless() {
        ok("topic alter @ -c retention.ms=30d");
        assertThat(unasked("cluster config set log.retention.ms=1d").err).isEmpty();
        ok("cluster config set log.retention.ms=30d --broker 1");
        assertThat(unasked("topic alter @ --delete-config retention.ms").err).isEmpty();
        assertThat(unasked("cluster config set log.retention.ms=1h").err).doesNotContain("expires");
    }

    @Test
    void aUserWhoAgreesOrSaysYesGoesOnAndADryRunOnlyWarns() {
        assertThat(unasked("topic trim @ --all --dry-run").err).contains("deletes about 4 of 4 records");
        assertThat(unasked("topic trim @ --before-offset 1 --yes").err).contains("deletes about 1 of 4 records");
        List<String> questions = new ArrayList<>();
        assertThat(atTerminal("topic delete @", questions, true).out).contains("Deleted topic " + name);
        assertThat(questions).singleElement().asString().contains("about 3 records");
    }

    @Test
    void aTrimOfACompactedTopicFailsBeforeItPromisesAnything() {
        ok("topic alter @ -c cleanup.policy=compact");

        Run dryRun = script("topic trim @ --all --dry-run");

        assertThat(dryRun.code).isOne();
        assertThat(dryRun.err).contains("cleanup.policy must include delete").doesNotContain("The trim deletes");
    }

    @Test
    void aProfileNamesItsCluster() {
        Map<String, String> home = Map.of("XDG_CONFIG_HOME", dir.resolve("home").toString());
        run(home, null, "", "profile create prod -b " + address);
        run(home, null, "", "profile use prod");
        assertThat(run(home, null, "", "topic delete @").err)
                .contains("In cluster prod (id " + clusterId + ", at " + address + "):");
    }

    @Test
    void theConsoleReadsATimeInTheBrowsersZoneAndConfirmsThatTime() {
        Instant time = Instant.now().minus(Duration.ofMinutes(90)).truncatedTo(ChronoUnit.SECONDS);
        LocalDateTime local = LocalDateTime.ofInstant(time, ZoneId.of("Asia/Tokyo"));
        String trim = fill("/topics/@/trim");
        assertThat(browser.submit(trim, "records=time&zone=Asia/Tokyo&before=" + local)
                        .body())
                .contains("Asia/Tokyo (UTC+09:00), 1 h 30 min ago", "3 of 4 records", "value=\"" + time + "\"");
        assertThat(browser.get(fill("/group/seek?id=@&to=time&zone=Asia/Tokyo&at=" + local))
                        .body())
                .contains("Asia/Tokyo (UTC+09:00), 1 h 30 min ago", "skips about 2 records");
        browser.confirm(browser.submit(trim, "records=time&before=" + time), name);
        assertThat(script("topic delete @").err).contains("about 1 record.");
    }

    @Test
    void pruningSparesWhatApplicationsOwn() throws IOException {
        List<String> owned = Stream.of(
                        "@-app-totals-changelog", "@-app-by-key-repartition", "@-connect-offsets", "@-connect-status")
                .map(this::fill)
                .toList();
        ok("topic create " + String.join(" ", owned) + " @-changelog -c cleanup.policy=compact");
        Path exported = Files.writeString(dir.resolve("exported.yaml"), ok("export --scope @").out);
        assertThat(ok("apply " + exported + " --prune topics,settings --check").out)
                .contains("matches");

        Files.writeString(exported, fill("topics:\n  @: {}\n  @-app-totals-changelog: {partitions: 1}"));
        assertThat(ok("apply " + exported + " --prune topics,settings --scope @ --yes").out)
                .contains(
                        fill("= topic @-app-by-key-repartition is not in the file, and stays because Kafka Streams"),
                        fill("= topic @-app-totals-changelog keeps cleanup.policy=compact"));
        assertThat(ok("topic list").out.lines()).containsAll(owned).doesNotContain(fill("@-changelog"));
        assertThat(ok("topic delete " + String.join(" ", owned)).err).contains("CAUTION: The state of Kafka Connect");
    }

    @Test
    void aFailoverNamesTheCluster() {
        assertThat(run(null, "", "topic create @-far -b " + addressOf(source)).code)
                .isZero();
        ok("mirror create source --topics @-far");
        Await.until("the mirror exists", () -> ok("mirror status").out.contains(fill("@-far")));
        assertThat(ok(FAILOVER).err).contains(clusterId, fill("stay missing in @-far"));
    }

    @Test
    void aLocalClusterIsNotCleanedUnasked() throws IOException {
        Path local = dir.resolve("local");
        new ClusterPlan(local, 1, 19_092, false, Map.of()).create();
        List<String> questions = new ArrayList<>();
        assertThat(run(answering(questions, false), "", CLEAN + " --dir " + local).code)
                .isOne();
        assertThat(questions).singleElement().asString().contains(local.toString(), "All topics");
        assertThat(local).isNotEmptyDirectory();
    }

    /** Gives an action the open transaction, or the member without offsets, that it needs. */
    private void withClients(String action, Runnable test) {
        if (action.contains("abort")) {
            TransactionRequests requests = new TransactionRequests(name);
            ProducerIdentity producer = client.retrying(() -> requests.nextEpoch(client, ProducerIdentity.NONE));
            client.retry(() -> requests.add(client, producer, name, List.of(0)));
        }
        if (!action.contains("@-new")) {
            test.run();
            return;
        }
        AtomicBoolean done = new AtomicBoolean();
        try (KafkaClient own = KafkaClient.connect(address, 30_000);
                GroupMember member = new GroupMember(
                        own,
                        name + "-new",
                        List.of(name),
                        Isolation.READ_UNCOMMITTED,
                        partitions -> new Offsets(own).at(partitions, new Position.End()),
                        warning -> {})) {
            member.ensureJoined();
            // It never polls, and so commits nothing.
            CompletableFuture<Void> heartbeats = CompletableFuture.runAsync(
                    () -> {
                        while (!done.get()) {
                            member.stayAlive();
                            member.ensureJoined();
                            KafkaClient.pause(50);
                        }
                    },
                    Thread::startVirtualThread);
            try {
                test.run();
            } finally {
                done.set(true);
                heartbeats.join();
            }
        }
    }

    /** Everything that the actions change. */
    private String state() {
        Topics topics = new Topics(client);
        List<Object> state = new ArrayList<>(new BrokerConfigs(client).describe(1));
        for (TopicDetails topic : topics.details(topics.existing(List.of(name)), false)) {
            state.add(topic);
            state.add(new Configs(client).describe(Configs.Resource.TOPIC, name));
        }
        for (String group : List.of(name, name + "-share")) {
            state.add(new Groups(client)
                    .find(group)
                    .map(found -> found.partitions().stream()
                            .map(Group.Progress::offset)
                            .toList()));
        }
        state.add(new GroupPause(client, name + "-new").describe().isPresent());
        state.add(new Transactions(client).describe(name).map(Transactions.Transaction::state));
        return state.toString();
    }

    private Run ok(String line) {
        Run run = script(line);
        assertThat(run.code).as("%s: %s", line, run.err).isZero();
        return run;
    }

    private Run script(String line) {
        return run(null, "", line + " -b " + address);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic delete @",
                "topic trim @ --all",
                "group seek @ --to-end",
                "group delete @",
                "topic alter @ -c cleanup.policy=compact"
            })
    void aCiJobWithATerminalGetsOnlyTheWarning(String line) {
        Run run = run(Map.of("CI", "true"), question -> false, "", line + " -b " + address);

        assertThat(run.code).as(run.err).isZero();
        assertThat(run.err).contains("warning: In cluster");
    }

    @Test
    void aCiJobWithATerminalMustStillConfirmAShorterRetention() {
        Run run = run(Map.of("CI", "true"), question -> false, "", "topic alter @ -c retention.ms=1d -b " + address);

        assertThat(run.err).contains("nothing was changed");
    }

    private Run unasked(String line) {
        List<String> questions = new ArrayList<>();
        Run run = atTerminal(line, questions, false);
        assertThat(questions).isEmpty();
        assertThat(run.code).as(run.err).isZero();
        return run;
    }

    private Run atTerminal(String line, List<String> questions, boolean answer) {
        return run(answering(questions, answer), "", line + " -b " + address);
    }

    private static Predicate<String> answering(List<String> questions, boolean answer) {
        return question -> {
            questions.add(question);
            return answer;
        };
    }

    private Run run(Predicate<String> user, String input, String line) {
        return run(Map.of(), user, input, line);
    }

    private Run run(Map<String, String> variables, Predicate<String> user, String input, String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = new Flotilla(variables, user)
                .execute(
                        new ByteArrayInputStream(input.getBytes(UTF_8)),
                        out,
                        err,
                        false,
                        false,
                        fill(line).split(" ", -1));
        return new Run(code, out.toString(UTF_8), err.toString(UTF_8));
    }

    private String fill(String text) {
        return text.replace("@", name).replace("DIR", dir.toString());
    }
}

package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands with {@code --until-time}. An application without transactions had copied three records then, and three wrong ones later. */
@Tag("ci")
final class RestoreToATimeTest {
    private SavedClusters clusters;
    private Cli cli;
    private Instant good;

    @BeforeEach
    void deploy(@TempDir Path store) {
        clusters = new SavedClusters(store);
        cli = clusters.start(1, Map.of());
        cli.out("topic create input -p 1");
        cli.out("topic create output -p 1");
        cli.out("produce input");
        cli.out("produce output");
        cli.out("group seek copier --create consumer --topic input --to-offset 3");
        good = awaitCut();
        cli.out("produce input");
        cli.reading("x\ny\nz\n").out("produce output");
        cli.out("group seek copier --topic input --to-offset 6 --yes");
        Backup.await(cli);
    }

    @AfterEach
    void stop() {
        clusters.close();
    }

    /** Returns the time of a cut that has all changes so far. */
    private Instant awaitCut() {
        Instant changed = Instant.now();
        Await.untilAsserted(() -> assertThat(newestCut()).isAfter(changed));
        return newestCut();
    }

    private Instant newestCut() {
        return Instant.parse(
                cli.json("topic restore output --as probe --dry-run --at-cut --until-time " + Instant.now())
                        .at("/0/cut/time")
                        .asText());
    }

    private static List<String> values(Cli cluster, String topic) {
        return cluster.out("consume " + topic + " --from-beginning --until-end")
                .lines()
                .toList();
    }

    private static long offset(Cli cluster, String group) {
        return cluster.json("group describe " + group).findValue("offset").asLong();
    }

    private String restoreAs(String group) {
        return "group restore copier --as " + group + " --output output=fixed --until-time " + good;
    }

    @Test
    void aTopicReturnsAsItWas() {
        var restored =
                cli.run("topic restore output --as before --until-time " + good).orFail();
        assertThat(restored.output()).contains("ends at the cut of " + good, "3 records of output");
        assertThat(restored.errors()).contains("erased");

        assertThat(values(cli, "before")).containsExactly("a", "b", "c");
        assertThat(values(cli, "output")).hasSize(6);
        assertThat(cli.run("topic restore output --until-time " + good).errors())
                .contains("add --as");
    }

    @Test
    void statusShowsTheOldestTimeThatWorks() {
        Instant oldest =
                Instant.parse(cli.json("backup status").get("oldestCut").asText());

        assertThat(oldest).isBeforeOrEqualTo(good);
        assertThat(cli.out("backup status")).contains("Restores go back to: " + oldest);
        assertThat(cli.failure("topic restore output --as before --until-time " + oldest.minusMillis(1)))
                .contains("cut");
    }

    @Test
    void anOldCutNeedsConsent() {
        String restore =
                "topic restore output --as before --until-time " + Instant.now().plusSeconds(3_600);

        assertThat(cli.failure(restore)).contains("--at-cut");
        cli.out(restore + " --at-cut");
    }

    @Test
    void aClusterReturnsAsItWas() {
        cli.out("topic create newer -p 1");
        clusters.saveAndDestroy(cli);
        Cli fresh = clusters.start(1, Map.of());

        var preview = fresh.run("cluster restore --until-time " + good).orFail();
        assertThat(preview.output())
                .contains("ends at the cut of " + good, "3 records of output", "Nothing was changed");
        assertThat(preview.errors()).contains("erased");
        fresh.out("cluster restore --yes --until-time " + good);

        assertThat(fresh.out("topic list")).doesNotContain("newer");
        assertThat(values(fresh, "output")).containsExactly("a", "b", "c");
        assertThat(offset(fresh, "copier")).isEqualTo(3);
    }

    @Test
    void aGroupThatIsNewerThanTheCutKeepsToItsResetPolicy() {
        cli.out("group seek newcomer --create consumer --topic input --to-offset 6");
        cli.out("group seek historian --create consumer --topic input --to-offset 2");
        clusters.saveAndDestroy(cli);
        Cli fresh = clusters.start(1, Map.of());

        var restored = fresh.run("cluster restore --yes --until-time " + good).orFail();

        assertThat(restored.errors())
                .contains("group newcomer lacked offsets in input", "had not committed them at the cut")
                .doesNotContain("newcomer repeats");
        assertThat(fresh.out("group list")).doesNotContain("newcomer");
        assertThat(offset(fresh, "historian")).isZero();
    }

    @Test
    void delayedUploadsNeedConsent() {
        cli.out("topic create clicks -p 1 -c remote.storage.enable=true -c backup.enable=false"
                + " -c remote.copy.lag.ms=3600000 -c remote.copy.lag.bytes=1000000000");
        cli.out("produce clicks");
        String time = " --until-time " + awaitCut();
        String cause = "the store lacks offsets 0 to 2, because the topic delayed or stopped its uploads";
        assertThat(cli.failure("topic restore clicks --as before --at-cut" + time))
                .contains(cause);
        clusters.destroy(cli);
        Cli fresh = clusters.start(1, Map.of());

        assertThat(fresh.run("cluster restore" + time).orFail().errors()).contains(cause);
        assertThat(fresh.failure("cluster restore --yes" + time))
                .contains(cause, "Add --at-cut", "Nothing was restored");
        assertThat(fresh.run("cluster restore --yes --at-cut" + time).orFail().errors())
                .contains("topic clicks delayed");

        assertThat(values(fresh, "clicks")).isEmpty();
        assertThat(values(fresh, "output")).hasSize(6);
    }

    @Test
    void anInputWithoutAnOffsetAtTheCutNeedsTheResetPolicy() {
        cli.out("topic create added -p 1");
        cli.out("produce added");
        good = awaitCut();
        cli.out("produce added");
        cli.out("group seek copier --topic added --to-offset 6 --yes");

        assertThat(cli.failure(restoreAs("v2"))).contains("no offset in added-0", "--reset-policy");
        assertThat(cli.out(restoreAs("v2") + " --reset-policy earliest")).containsPattern("added +0 +0 +6");
        assertThat(cli.out(restoreAs("v2") + " --reset-policy latest")).containsPattern("added +0 +3 +6");
    }

    @Test
    void anApplicationsCopiesKeepTheirSettings() {
        List<String> settings = List.of(
                "remote.storage.enable=true",
                "local.retention.ms=60000",
                "min.insync.replicas=1",
                "flush.messages=1",
                "follower.read=linearizable",
                "confluent.value.schema.validation=false");
        cli.out("topic create empty -p 1 -c " + String.join(" -c ", settings));
        good = awaitCut();

        cli.out(restoreAs("v2") + " --output empty=empty-fixed --yes");

        String description = cli.out("topic describe empty-fixed");
        assertThat(settings)
                .allSatisfy(setting -> assertThat(description).containsPattern(setting.replace("=", "[ =]+")));
    }

    @Test
    void anApplicationReturnsUnderNewNames() {
        assertThat(cli.out(restoreAs("v2"))).containsPattern("input +0 +3 +6").contains("Nothing was changed");
        assertThat(cli.out("topic list") + cli.out("group list")).doesNotContain("fixed", "v2");

        cli.out(restoreAs("v2") + " --yes");
        assertThat(values(cli, "fixed")).containsExactly("a", "b", "c");
        assertThat(List.of(offset(cli, "v2"), offset(cli, "copier"))).containsExactly(3L, 6L);

        cli.out("produce fixed");
        cli.out("group seek v2 --topic input --to-offset 6 --yes");
        cli.out("topic trim input --partition 0 --before-offset 6 --yes");
        assertThat(cli.out(restoreAs("v2") + " --yes")).contains("Already restored");
        assertThat(offset(cli, "v2")).isEqualTo(6);
        assertThat(values(cli, "fixed")).hasSize(6);
        assertThat(cli.failure(restoreAs("v3") + " --yes")).contains("topic fixed is from an earlier restore");
    }

    @Test
    void anInterruptedRestoreGoesOnUnlessTheApplicationHasStarted() {
        cli.out("group seek started --create consumer --topic input --to-offset 4");
        assertThat(cli.failure(restoreAs("started") + " --yes")).contains("group started has other offsets");

        cli.out("group seek interrupted --create consumer --topic input --to-offset 3");
        cli.out(restoreAs("interrupted") + " --yes");
        assertThat(values(cli, "fixed")).hasSize(3);
    }

    @Test
    void aRepeatedRestoreAddsTheTopicsThatAreMissing() {
        cli.out("topic create second -p 2");
        good = awaitCut();
        cli.out(restoreAs("v2") + " --yes");
        cli.out("topic alter input -c cleanup.policy=compact --yes");

        var again =
                cli.run(restoreAs("v2") + " --output second=second-fixed --yes").orFail();

        assertThat(again.output()).contains("Restored group copier as v2");
        assertThat(again.errors()).contains("input input is compacted");
        assertThat(values(cli, "second-fixed")).isEmpty();
    }

    @Test
    void anApplicationNeedsItsInputSinceTheCut() {
        cli.out("topic trim input --partition 0 --before-offset 3 --yes");
        cli.out(restoreAs("v2"));

        cli.out("topic trim input --partition 0 --before-offset 5 --yes");
        assertThat(cli.failure(restoreAs("v2") + " --yes"))
                .contains("input input-0 no longer has offsets 3 to 4", "Nothing was restored");
        assertThat(cli.out("topic list") + cli.out("group list")).doesNotContain("fixed", "v2");
    }

    @Test
    void aTakenNameStopsAnApplicationsRestoreBeforeItsFirstStep() {
        cli.out("topic create fixed -p 1");

        assertThat(cli.failure(restoreAs("v2") + " --yes")).contains("fixed", "Nothing was restored");
        assertThat(cli.out("group list")).doesNotContain("v2");
    }
}

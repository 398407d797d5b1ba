package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Trims and growths by alice, who has all rights on the sales team's names, protect other teams' groups too. */
@NullMarked
@SuppressWarnings("NullAway.Init") // JUnit starts the cluster
@Tag("ci")
class TeamGuardsTest {
    private static TeamCluster cluster;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TeamCluster(dir);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aTrimMayReachAHiddenGroupButNotPassIt() {
        create("sales.hidden", "billing.hidden");

        assertThat(fails("topic trim sales.hidden --before-offset 2"))
                .contains("a group that you may not describe", "--ignore-groups")
                .doesNotContain("billing");
        assertThat(records("sales.hidden")).isEqualTo("abc");

        assertThat(cluster.run("alice", "topic trim sales.hidden --before-offset 1")
                        .code())
                .isZero();
        assertThat(records("sales.hidden")).isEqualTo("bc");
    }

    @Test
    void oneGroupThatTheUserMayNotMoveStopsTheTrimBeforeAnyMoves() {
        create("sales.shared", "sales.own", "watched");
        cluster.admin("acl create --user alice --operation describe --group watched");

        assertThat(fails("topic trim sales.shared --all")).contains("READ on group");

        assertThat(records("sales.shared")).isEqualTo("abc");
        assertThat(cluster.admin("group export sales.own")).contains("sales.shared,0,1");
    }

    @Test
    void aTrimThatTheBrokersRefuseMovesNoGroup() {
        create("shared.news", "sales.reader");

        assertThat(fails("topic trim shared.news --all")).contains("DELETE");

        assertThat(cluster.admin("group export sales.reader")).contains("shared.news,0,1");
    }

    @Test
    void aGrowthRespectsTheLagOfAHiddenGroup() {
        create("sales.keyed", "billing.keyed");
        cluster.admin("produce sales.keyed --key k");

        assertThat(fails("topic alter sales.keyed -p 2"))
                .contains("unread by a group that you may not describe")
                .doesNotContain("billing");

        cluster.admin("group seek billing.keyed --to-end");
        assertThat(cluster.run("alice", "topic alter sales.keyed -p 2").code()).isZero();
    }

    /** The topic gets the records a, b and c, and the groups have read the first. */
    private static void create(String topic, String... groups) {
        cluster.admin("topic create " + topic + " -p 1");
        cluster.admin("produce " + topic);
        for (String group : groups) {
            cluster.admin("group seek " + group + " --create consumer -t " + topic + " --to-offset 1");
        }
    }

    private static String records(String topic) {
        return String.join(
                "",
                cluster.admin("consume " + topic + " --from-beginning --until-end")
                        .lines()
                        .filter(line -> line.length() == 1)
                        .toList());
    }

    private static String fails(String line) {
        TeamCluster.Run run = cluster.run("alice", line);
        assertThat(run.code()).as(run.text()).isOne();
        return run.text();
    }
}

package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;

/**
 * What data directories and their store hold from format version 5 on: a log that was restored from a backup, and its own backup. Change
 * nothing here that an old fixture would contradict.
 */
final class BackupFixture {
    static final int SINCE_FORMAT = 5;

    private static final String TOPIC = FeatureFixture.TOPIC_PREFIX + "restored";
    private static final String RECORDS = "first\nsecond\n";

    private final Cli cli;

    BackupFixture(String bootstrap) {
        this.cli = new Cli(bootstrap, RECORDS);
    }

    void write() {
        cli.out("topic create " + TOPIC + " -p 1 -c backup.enable=true -c retention.ms=-1");
        cli.out("produce " + TOPIC);
        awaitSaved(cli, TOPIC);
        Await.untilAsserted(() -> assertThat(cli.out("backup verify " + TOPIC)).contains("intact"));
        cli.out("topic delete " + TOPIC);
        Await.untilAsserted(() -> cli.out("topic restore " + TOPIC));
        awaitSaved(cli, TOPIC);
    }

    static void awaitSaved(Cli cli, String topic) {
        Await.untilAsserted(() -> assertThat(cli.out("backup status")).containsPattern(topic + " +caught up"));
    }

    void assertWhole() {
        assertThat(cli.out("consume " + TOPIC + " --from-beginning --until-end"))
                .isEqualTo(RECORDS);
        Await.untilAsserted(() -> assertThat(cli.out("backup verify " + TOPIC)).contains("intact"));
    }
}

package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.log.remote.store.ClusterStore.Mark;
import io.flotilla.wire.message.ClusterIdRecord;
import io.flotilla.wire.message.Message;
import java.io.IOException;
import java.nio.file.Path;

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

    /** From format version 9 on: a stopped broker's metadata has a token, and its store has that token's mark. */
    static void assertMarkStored(Path data) throws IOException {
        assertThat(StoredLog.metadata(data, ClusterIdRecord.builder().build(), ClusterIdRecord::read))
                .filteredOn(id -> !id.storeToken().equals(Message.ZERO_UUID))
                .isNotEmpty()
                .allSatisfy(id -> assertThat(
                                data.resolve("bucket").resolve(new Mark(id.clusterId(), id.storeToken()).key()))
                        .isRegularFile());
    }

    void assertWhole() {
        assertThat(cli.out("consume " + TOPIC + " --from-beginning --until-end"))
                .isEqualTo(RECORDS);
        Await.untilAsserted(() -> assertThat(cli.out("backup verify " + TOPIC)).contains("intact"));
    }
}

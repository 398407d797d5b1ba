package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.wire.message.CheckRestoreRequest;
import io.flotilla.wire.message.CheckRestoreResponse;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.FinishRestoreRequest;
import io.flotilla.wire.message.FinishRestoreResponse;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.SavedTopic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What data directories and their store hold from format version 6 on: an undo list, an ended backup, rescued topics with their loans,
 * and a finished restore. {@link SettingsFixture} sets the delay that keeps them.
 */
record UndoFixture(Cli cli) {
    private static final String SOURCE = FeatureFixture.TOPIC_PREFIX + "mistake";
    private static final String RESCUED = FeatureFixture.TOPIC_PREFIX + "rescued";
    private static final String TIERED = FeatureFixture.TOPIC_PREFIX + "tiered";
    private static final String BORROWER = FeatureFixture.TOPIC_PREFIX + "borrower";
    private static final String RECORDS = "trimmed\nkept\n";
    private static final FinishRestoreRequest RESTORE = new FinishRestoreRequest("lost", new UUID(1, 2), true);

    void write() {
        cli.out("topic create " + SOURCE + " -p 1 -c backup.enable=true -c retention.ms=-1");
        cli.reading(RECORDS).out("produce " + SOURCE);
        BackupFixture.awaitSaved(cli, SOURCE);
        cli.out("topic trim " + SOURCE + " --before-offset 1");
        awaitUndoable("trim or retention");
        rescue(SOURCE, RESCUED);
        cli.out("topic alter " + SOURCE + " -c backup.enable=false");
        awaitUndoable("backup switched off");
        BackupFixture.awaitSaved(cli, TIERED);
        rescue(TIERED, BORROWER);
        try (KafkaClient client = connect()) {
            assertThat(client.call(RESTORE, FinishRestoreResponse.class).errorCode())
                    .isZero();
        }
    }

    /** Changes the data: it rescues the records once more. */
    void assertWhole() {
        assertThat(read(RESCUED)).isEqualTo(RECORDS);
        assertThat(read(BORROWER)).isEqualTo(read(TIERED));
        rescue(SOURCE, RESCUED + "-again");
        assertThat(read(RESCUED + "-again")).isEqualTo(RECORDS);
        try (KafkaClient client = connect()) {
            var request = new CheckRestoreRequest(RESTORE.clusterId(), RESTORE.backupId(), true, List.of(), 0);
            assertThat(client.call(request, CheckRestoreResponse.class).finished())
                    .isTrue();
        }
    }

    static void assertStored(Path data) throws IOException {
        assertThat(objects(data, "/undo/")).isNotEmpty();
        assertThat(objects(data, "/loans/")).isNotEmpty();
        assertThat(objects(data, "/-topic/"))
                .anyMatch(body -> SavedTopic.read(body, body.readShort()).stopped());
        assertThat(objects(data, "/-offsets/"))
                .anyMatch(body -> SavedOffsets.read(body, body.readShort()).hasRewinds());
        assertThat(StoredLog.metadata(data, ClusterRestoreRecord.builder().build(), ClusterRestoreRecord::read))
                .anyMatch(restore -> !restore.endOffsets().isEmpty());
    }

    /** The objects with this in their keys, without their magic and CRC. */
    private static List<ByteBuf> objects(Path data, String part) throws IOException {
        List<ByteBuf> objects = new ArrayList<>();
        try (Stream<Path> files = Files.walk(data.resolve("bucket"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.toUri().getPath().contains(part)) {
                    objects.add(Unpooled.wrappedBuffer(Files.readAllBytes(file)).skipBytes(2 * Integer.BYTES));
                }
            }
        }
        return objects;
    }

    private void awaitUndoable(String cause) {
        Await.untilAsserted(() -> assertThat(cli.out("backup status")).containsPattern(SOURCE + ".*" + cause));
    }

    private void rescue(String topic, String name) {
        cli.out("topic restore " + topic + " --with-deleted --as " + name);
    }

    private String read(String topic) {
        return cli.out("consume " + topic + " --from-beginning --until-end");
    }

    private KafkaClient connect() {
        return KafkaClient.connect(cli.bootstrap(), Await.SOON.toMillis());
    }
}

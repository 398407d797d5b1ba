package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.wire.message.ClusterConfigRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The settings of built-in dead-letter topics. */
class DerivedSettingsTest extends SettingRequests {
    private static final String LETTERS = "__dlq.jobs..workers";
    private static final String REJECTIONS = "__rej.jobs..workers";

    @Test
    void theyFollowEachChangeOfTheSourceAndNoneIsStored() {
        reach(10);
        assertThat(create("jobs", "retention.ms=1000", "min.insync.replicas=2")).isNull();
        for (String topic : List.of(LETTERS, REJECTIONS)) {
            assertThat(create(topic)).isNull();
            assertThat(topic(topic).stored()).isEmpty();
            assertThat(topic(topic).configs())
                    .containsEntry("retention.ms", "-1")
                    .containsEntry("min.insync.replicas", "2")
                    .doesNotContainKey("backup.enable");
        }
        MetadataImage before = controller.image();

        assertThat(replace("jobs", "remote.storage.enable=true")).isNull();

        assertThat(topic(LETTERS).configs())
                .containsEntry("backup.enable", "true")
                .doesNotContainKeys("min.insync.replicas", "remote.storage.enable");
        assertThat(controller.image().topicsChangedSince(before))
                .contains(topic(LETTERS).id(), topic(REJECTIONS).id());
    }

    @Test
    void theCopiesForOlderBrokersNeverGoStale() {
        reach(9);
        create("jobs", "backup.enable=false");
        create(LETTERS);
        assertThat(topic(LETTERS).stored()).containsEntry("retention.ms", "-1").containsEntry("backup.enable", "false");

        alter("jobs", SET, "backup.enable", "true");

        assertThat(topic(LETTERS).configs()).containsEntry("backup.enable", "true");
    }

    @Test
    void aRetentionThatAnOlderReleaseAcceptedDeletesNoLetter() {
        reach(9);
        create(LETTERS);
        var retention = RecordType.encode(new ClusterConfigRecord(ConfigResource.TOPIC, LETTERS, "retention.ms", "1"));
        controller.run(_ -> new Outcome<>(List.of(retention), true));
        create("jobs", "write.caching=true");

        assertThat(topic(LETTERS).configs()).containsEntry("retention.ms", "-1").containsEntry("write.caching", "true");
    }

    @Test
    void onlyAFailoverChangesAnything() {
        reach(10);
        create("jobs", "backup.enable=true");
        assertThat(create(LETTERS, "retention.ms=1")).contains("no settings of its own");
        create(LETTERS);

        assertThat(List.of(
                        alter(LETTERS, SET, "retention.ms", "1"),
                        alter(LETTERS, DELETE, "retention.ms", null),
                        replace(LETTERS, "cleanup.policy=compact")))
                .allMatch(refusal -> refusal.contains("no settings of its own"));
        assertThat(alter(LETTERS, SET, "failover.closed", "true")).isNull();
        assertThat(topic(LETTERS).configs()).containsEntry("failover.closed", "true");
        assertThat(alter(LETTERS, SET, "failover.closed", "false")).isNull();
        assertThat(topic(LETTERS).stored()).containsOnlyKeys("failover.closed");
    }

    private TopicInfo topic(String name) {
        return controller.image().topic(name);
    }
}

package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.FolderWriter;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimBucket;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CheckRestoreRequest;
import io.flotilla.wire.message.CheckRestoreResponse;
import io.flotilla.wire.message.ListSavedTopicsRequest;
import io.flotilla.wire.message.ListSavedTopicsResponse;
import io.flotilla.wire.message.RestoreClusterRequest;
import io.flotilla.wire.message.RestoreClusterResponse;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.message.SavedCluster;
import io.flotilla.wire.message.SavedOffsets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores a cluster from a bucket with soft delete. The bounds on listings may only fall. */
class HiddenVersionsTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final UUID BACKUP_ID = new UUID(7, 7);
    private static final int COORDINATORS = 50;
    private static final int SAVES_PER_DAY = 2_880;
    private static final List<CheckRestoreRequest.Topic> TOPICS = IntStream.rangeClosed(1, 4)
            .mapToObj(number -> new CheckRestoreRequest.Topic("orders" + number, new UUID(1, number)))
            .toList();

    private final CalmCluster cluster = new CalmCluster(TierWorkload.PROPERTIES);
    private final SimObjectStore store = cluster.addObjectStore();
    private final SimBucket bucket = store.bucket();
    private final FolderWriter writer = new FolderWriter(0);
    private final List<String> reports = new ArrayList<>();

    @BeforeEach
    void saveALostCluster() throws IOException {
        bucket.keepVersions(5_000);
        SavedCluster state = SavedCluster.builder().savedMs(1).build();
        new Backups(store).saveCluster(writer, "lost", BACKUP_ID, new Revision(1, 1), state);
        for (CheckRestoreRequest.Topic topic : TOPICS) {
            AgedBackup.save(store, new Origin("lost", topic.topicId(), 0), topic.name(), 3);
        }
        saveOffsets(1);
        cluster.start(3);
    }

    private void saveOffsets(long offset) throws IOException {
        for (int number = 0; number < COORDINATORS; number++) {
            String group = "group" + number;
            List<SavedOffsets.Offset> offsets = TOPICS.stream()
                    .map(topic -> new SavedOffsets.Offset(group, topic.topicId(), 0, offset, "", 0, ""))
                    .toList();
            String folder = "lost/-offsets/coordinator." + number + "/";
            OffsetFolders.save(
                    store,
                    writer,
                    folder,
                    new Revision(1, offset),
                    new SavedOffsets(offsets, 1, true, true, 0, List.of()));
        }
    }

    /** Each coordinator and partition has saved twice a minute. */
    private void age(int days) {
        store.objects().keySet().stream()
                .filter(key -> key.contains("/-offsets/") || key.contains("/manifests/"))
                .forEach(key -> bucket.addHiddenVersions(key.substring(0, key.length() - 1), days * SAVES_PER_DAY));
    }

    private <R extends ApiMessage> R finish(ApiMessage request, Class<R> type, Function<R, String> progress) {
        while (true) {
            R response = cluster.await(cluster.call(3, request, 0, type, Function.identity()));
            if (progress.apply(response).isEmpty()) {
                return response;
            }
            reports.add(type.getSimpleName());
            assertThat(reports).hasSizeLessThan(2_000);
        }
    }

    /** Sends the requests of {@code flotilla cluster restore}, and checks that all groups get this offset. */
    private void restoreCluster(long offset) {
        List<String> listed = new ArrayList<>();
        for (String cursor = ""; cursor != null; ) {
            ListSavedTopicsResponse page = finish(
                    new ListSavedTopicsRequest(cursor, true, false, ""),
                    ListSavedTopicsResponse.class,
                    ListSavedTopicsResponse::progress);
            page.topics().stream().filter(topic -> !topic.own()).forEach(topic -> listed.add(topic.name()));
            cursor = page.cursor();
        }
        assertThat(listed).hasSameSizeAs(TOPICS);
        restoreState(false, false);
        var check = new CheckRestoreRequest("lost", BACKUP_ID, true, TOPICS, 0);
        assertThat(finish(check, CheckRestoreResponse.class, CheckRestoreResponse::progress)
                        .errorCode())
                .isZero();
        restoreState(true, false);
        TOPICS.forEach(topic -> restoreTopic(topic, offset));
        restoreState(false, true);
    }

    private void restoreState(boolean beforeTopics, boolean afterTopics) {
        var request = new RestoreClusterRequest("lost", BACKUP_ID, beforeTopics, afterTopics, 0, 0);
        assertThat(finish(request, RestoreClusterResponse.class, RestoreClusterResponse::progress)
                        .errorCode())
                .isZero();
    }

    private void restoreTopic(CheckRestoreRequest.Topic topic, long offset) {
        var request = RestoreTopicRequest.builder()
                .name(topic.name())
                .clusterId("lost")
                .topicId(topic.topicId())
                .build();
        assertThat(finish(request, RestoreTopicResponse.class, RestoreTopicResponse::progress)
                        .offsets())
                .hasSize(COORDINATORS)
                .allMatch(each -> each.offset() == offset);
    }

    /** One walk over all hidden revisions takes 32 requests after a day, and 934 after a month. */
    @ParameterizedTest
    @CsvSource({"0, 100", "1, 190", "30, 1120"})
    void aRestoreWalksTheHiddenRevisionsOnce(int days, long maxListings) {
        age(days);
        long before = bucket.listRequests();
        restoreCluster(1);
        assertThat(bucket.listRequests() - before).isLessThanOrEqualTo(maxListings);
    }

    @Test
    void eachRequestReportsItsProgressInASlowStore() {
        store.slowDown(8 * SimWorld.SECOND);
        restoreCluster(1);
        assertThat(reports).contains("ListSavedTopicsResponse", "RestoreClusterResponse", "CheckRestoreResponse");
    }

    @Test
    void eachRestoreReadsTheOffsetsAgain() throws IOException {
        restoreState(false, false);
        saveOffsets(2);
        restoreCluster(2);

        saveOffsets(3);
        var check = new CheckRestoreRequest("lost", BACKUP_ID, false, TOPICS.subList(0, 1), 0);
        finish(check, CheckRestoreResponse.class, CheckRestoreResponse::progress);
        restoreTopic(TOPICS.get(0), 3);
    }
}

package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.objectstore.generation.BackupCheck;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Restores and checks of a backup that take longer than a client waits for one response. */
class LongRestoreTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final Origin SOURCE = new Origin("lost", new UUID(1, 1), 0);
    private static final int OBJECTS = 200;

    private final CalmCluster cluster = new CalmCluster(TierWorkload.PROPERTIES);
    private final SimObjectStore store = cluster.addObjectStore();
    private final List<String> reports = new ArrayList<>();
    private List<RemoteObject> objects;

    @BeforeEach
    void saveALostCluster() throws IOException {
        objects = AgedBackup.save(store, SOURCE, "orders", OBJECTS);
    }

    private void startWithASlowStore() {
        cluster.start(3);
        store.slowDown(12 * SimWorld.SECOND);
    }

    private RestoreTopicResponse ask(boolean dryRun) {
        RestoreTopicRequest request = new RestoreTopicRequest(
                "orders", "lost", SOURCE.topicId(), (short) -1, dryRun, true, false, false, false, 0, false, 0);
        return cluster.await(cluster.call(3, request, 0, RestoreTopicResponse.class, Function.identity()));
    }

    private RestoreTopicResponse finish(boolean dryRun) {
        RestoreTopicResponse response = ask(dryRun);
        while (!response.progress().isEmpty()) {
            // Older commands ignore the progress, and retry on this error.
            assertThat(response.errorCode()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT.code());
            reports.add(response.progress());
            assertThat(reports).hasSizeLessThan(50);
            response = ask(dryRun);
        }
        return response;
    }

    @Test
    void repeatedRequestsShareOneRestore() {
        startWithASlowStore();
        RestoreTopicResponse restored = finish(false);

        assertThat(restored.errorCode()).isZero();
        assertThat(restored.existed()).isFalse();
        assertThat(restored.partitions().get(0).endOffset()).isEqualTo(OBJECTS);
        assertThat(reports).anyMatch(report -> report.startsWith("0 of 1 partitions done"));
        cluster.run(30_000);
        assertThat(store.objects().keySet())
                .filteredOn(key -> key.contains("/base/"))
                .hasSize(1);
    }

    @Test
    void anAbandonedRestoreFinishesAndARepeatedOneStillNamesMissingObjects() {
        store.objects().remove(objects.get(100).key());
        startWithASlowStore();
        assertThat(ask(false).progress()).isNotEmpty();
        cluster.run(30_000);
        cluster.run(30_000);
        assertThat(cluster.image(3).topic("orders")).isNotNull();

        RestoreTopicResponse repeated = finish(false);
        assertThat(repeated.existed()).isTrue();
        assertThat(repeated.partitions().get(0).missingObjects()).isOne();
        assertThat(repeated.partitions().get(0).problems().get(0))
                .contains(objects.get(100).key());
    }

    @Test
    void aPreviewFindsMissingObjectsAnywhereInAPageAndTheNextOneLooksAgain() {
        startWithASlowStore();
        assertThat(finish(true).partitions().get(0).problems()).isEmpty();

        for (int number = 0; number < OBJECTS; number += 9) {
            store.objects().remove(objects.get(number).key());
        }
        store.objects().remove(objects.get(OBJECTS - 1).key());
        assertThat(finish(true).partitions().get(0).missingObjects()).isEqualTo(24);
        assertThat(cluster.image(3).topic("orders")).isNull();
    }

    @Test
    void aFailureReachesTheSenderAndTheNextRequestStartsAgain() {
        startWithASlowStore();
        store.fail(1);
        assertThat(finish(false).errorCode()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR.code());

        store.heal();
        assertThat(finish(false).errorCode()).isZero();
    }

    @Test
    void onePartOfACheckNamesManyMissingObjects() throws IOException {
        objects.subList(10, 60).forEach(object -> store.objects().remove(object.key()));
        BackupCheck check = BackupCheck.run(store, SOURCE, 0, Runnable::run, () -> 0);

        assertThat(check.problems()).hasSize(50);
        assertThat(check.nextOffset()).isEqualTo(OBJECTS);
    }

    @Test
    void aCheckGetsFurtherIfItsListIsSlowToRead() throws IOException {
        AtomicLong readings = new AtomicLong();
        // The list takes 10 seconds, and each object one.
        BackupCheck check = BackupCheck.run(store, SOURCE, 0, Runnable::run, () -> {
            long reading = readings.getAndIncrement();
            return reading == 0 ? 0 : (9 + reading) * SimWorld.SECOND;
        });

        assertThat(check.nextOffset()).isEqualTo(40);
    }
}

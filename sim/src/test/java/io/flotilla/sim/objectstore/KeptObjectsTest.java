package io.flotilla.sim.objectstore;

import static io.flotilla.sim.objectstore.SavedLog.COPIED;
import static io.flotilla.sim.objectstore.SavedLog.ERASURE_MS;
import static io.flotilla.sim.objectstore.SavedLog.SWEEP_MS;
import static io.flotilla.sim.objectstore.SavedLog.TIERED;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.remote.ObjectStore.StorageClass;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A bucket that refuses to delete objects with records, or moves them to colder storage classes. */
@Tag("ci")
class KeptObjectsTest {
    @ParameterizedTest
    @CsvSource({TIERED + ",0", TIERED + ",1000", COPIED + ",0", COPIED + ",1000"})
    void refusedDeletionsStopNothingAndAreRetriedOncePerSweep(String setting, String delayMs) {
        SavedLog log = new SavedLog(
                setting, Map.of("remote.storage.merge.objects", "4", "remote.storage.delete.delay.ms", delayMs));
        log.store.bucket().lock(key -> key.endsWith(".records"));
        log.write(5, 2);
        log.trim(5);
        log.write(8, 2);
        log.cluster.run(ERASURE_MS);
        assertThat(log.savedOffsets()).startsWith(5L).endsWith(25L);
        assertThat(log.saved().objects()).hasSizeLessThan(6);
        assertThat(log.reasons()).containsExactly("DELETION_REFUSED");
        assertThat(log.complaints()).containsExactly("STORE_REFUSES_DELETIONS");

        long before = log.store.bucket().refusedDeletes();
        log.cluster.run(3 * SWEEP_MS);
        assertThat(log.store.bucket().refusedDeletes() - before)
                .isBetween(1L, 3L * records(log).size());

        log.store.bucket().unlock();
        log.cluster.run(ERASURE_MS);
        assertThat(records(log)).hasSameSizeAs(log.saved().objects());
        assertThat(log.complaints()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {TIERED, COPIED})
    void oneLockedObjectKeepsNoOther(String setting) {
        SavedLog log = new SavedLog(setting, Map.of());
        log.write(20, 1);
        List<String> locked = log.holders(0);
        log.store.bucket().lock(locked::contains);
        log.trim(10);
        log.trim(20);
        log.cluster.run(ERASURE_MS);
        assertThat(records(log)).isEqualTo(locked);
        assertThat(log.leader().log().manifest().objects()).isEmpty();
    }

    @Test
    void aDeletedTopicStaysListedUntilItsLockedObjectIsGone() {
        SavedLog log = new SavedLog(TIERED, Map.of());
        log.write(20, 1);
        List<String> locked = log.holders(0);
        log.store.bucket().lock(locked::contains);
        var topic = DeleteTopicsRequest.Topic.builder().name("t").build();
        assertThat(log.cluster.ask(
                        DeleteTopicsRequest.builder().topics(List.of(topic)).build(),
                        DeleteTopicsResponse.class,
                        answer -> answer.responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
        log.cluster.run(ERASURE_MS);
        assertThat(records(log)).isEqualTo(locked);
        assertThat(log.cluster.image(1).remoteDeletions()).hasSize(1);
        assertThat(log.complaints()).containsExactly("STORE_REFUSES_DELETIONS");

        log.store.bucket().unlock();
        log.cluster.runUntil(() -> log.cluster.image(1).remoteDeletions().isEmpty());
        assertThat(records(log)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({TIERED + ",COLD", TIERED + ",ARCHIVED", COPIED + ",COLD", COPIED + ",ARCHIVED"})
    void mergesAuditsAndRewritesLeaveColderObjectsAlone(String setting, StorageClass storageClass) {
        SavedLog log = new SavedLog(
                setting, Map.of("remote.storage.merge.objects", "4", "remote.storage.delete.delay.ms", "1000"));
        log.write(3, 2);
        List<String> cold = records(log);
        log.store.bucket().transition(cold, storageClass);
        log.write(8, 2);
        log.trim(1);
        log.cluster.run(ERASURE_MS);

        assertThat(records(log)).containsAll(cold).hasSizeLessThanOrEqualTo(cold.size() + 2);
        assertThat(log.store.bucket().coldReads()).isZero();
        assertThat(log.complaints()).isEmpty();
        assertThat(log.verify(true).remnants()).singleElement().satisfies(remnant -> {
            assertThat(remnant.reason()).isEqualTo("STORAGE_CLASS");
            assertThat(remnant.untilMs()).isEqualTo(-1);
        });
        assertThat(log.verify(false).problems()).hasSize(storageClass == StorageClass.ARCHIVED ? cold.size() : 0);

        log.store.bucket().transition(cold, StorageClass.STANDARD);
        log.cluster.run(ERASURE_MS);
        assertThat(log.holders(0)).isEmpty();
    }

    private static List<String> records(SavedLog log) {
        return log.store.objects().keySet().stream()
                .filter(key -> key.endsWith(".records"))
                .toList();
    }
}

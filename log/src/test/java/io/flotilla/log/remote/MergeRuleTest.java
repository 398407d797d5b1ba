package io.flotilla.log.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MergeRuleTest {
    private static final Origin ORIGIN = new Origin("cluster", new UUID(1, 2), 0);
    private static final MergeRule RULE = new MergeRule(4, 4_000, 100);

    private final List<RemoteObject> objects = new ArrayList<>();

    private void add(int count, long size, long timestamp) {
        for (int i = 0; i < count; i++) {
            objects.add(new RemoteObject(ORIGIN, objects.size(), objects.size() + 1, 1, 0, size, 0, timestamp, 50));
        }
    }

    private List<Long> chosen() {
        return RULE.choose(objects, (first, second) -> true).run().stream()
                .map(RemoteObject::baseOffset)
                .toList();
    }

    @Test
    void theNewestObjectsWaitForEnoughOfTheirSize() {
        add(1, 500, 0);
        add(3, 10, 0);
        assertThat(chosen()).isEmpty();
        add(1, 10, 0);
        assertThat(chosen()).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void fullObjectsStayAndEndARun() {
        add(5, 1_000, 0);
        add(1, 10, 0);
        add(5, 1_000, 0);
        assertThat(chosen()).isEmpty();
        add(2, 10, 0);
        add(1, 1_000, 0);
        assertThat(chosen()).containsExactly(11L, 12L);
    }

    @Test
    void aRunEndsAtTheLargestSize() {
        add(9, 900, 0);
        assertThat(chosen()).containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void aMergeDelaysRetentionByAtMostItsSpan() {
        add(1, 10, 0);
        add(1, 10, 100);
        add(1, 10, 101);
        assertThat(chosen()).containsExactly(0L, 1L);
    }

    @Test
    void objectsWithoutTimestampsDoNotExpireWithOlderOnes() {
        add(2, 10, 0);
        add(2, 10, -1);
        assertThat(chosen()).containsExactly(0L, 1L);
    }

    @Test
    void aManifestTakesOnlyAMergeOfWholeObjects() {
        add(2, 10, 0);
        RemoteObject longer = new RemoteObject(ORIGIN, 2, 5, 1, 0, 10, 0, 0, 0);
        objects.add(longer);
        Manifest manifest = new Manifest(1, 1, objects, List.of(), 5, 0);
        RemoteObject whole = new RemoteObject(ORIGIN, 1, 5, 2, 0, 20, 0, 0, 0);
        ManifestChange decoded = ManifestCodec.decode(ManifestCodec.encode(new ManifestChange.Merged(whole)));

        assertThat(manifest.apply(2, 2, decoded).objects()).containsExactly(objects.get(0), whole);
        assertThat(manifest.accepts(new ManifestChange.Merged(new RemoteObject(ORIGIN, 1, 4, 2, 0, 20, 0, 0, 0))))
                .isFalse();
        assertThat(manifest.accepts(new ManifestChange.Merged(new RemoteObject(ORIGIN, 3, 5, 2, 0, 20, 0, 0, 0))))
                .isFalse();
    }
}

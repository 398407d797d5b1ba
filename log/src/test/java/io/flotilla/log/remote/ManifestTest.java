package io.flotilla.log.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ManifestTest {
    private static final Origin OWN = new Origin("cluster", new UUID(1, 2), 3);

    private static RemoteObject object(Origin origin, long base, long end) {
        return new RemoteObject(origin, base, end, 4, -base, 1_000, 100, 5 * end, 6);
    }

    private static ManifestChange uploaded(long base, long end, long logStart) {
        return new ManifestChange.Uploaded(object(OWN, base, end), List.of(new EpochStart((int) base, base)), logStart);
    }

    private static Manifest after(ManifestChange... changes) {
        Manifest manifest = Manifest.EMPTY;
        for (ManifestChange change : changes) {
            manifest = manifest.apply(manifest.index() + 1, 1, change);
        }
        return manifest;
    }

    @Test
    void refusesGapsAndOverlapsUnlessTheGapIsDeleted() {
        Manifest manifest = after(
                uploaded(0, 10, 0), uploaded(5, 20, 0), uploaded(0, 10, 0), uploaded(11, 20, 10), uploaded(15, 30, 17));

        assertThat(manifest.objects()).containsExactly(object(OWN, 0, 10), object(OWN, 15, 30));
        assertThat(manifest.find(12)).isEmpty();
        assertThat(manifest.find(29)).contains(object(OWN, 15, 30));
    }

    @Test
    void theLocalStartStaysWithinTheObjectsAndTheyStayWhileItNeedsThem() {
        Manifest manifest = after(
                uploaded(0, 10, 0),
                new ManifestChange.LocalStart(8),
                new ManifestChange.LocalStart(11),
                new ManifestChange.LocalStart(4),
                new ManifestChange.Cleared(7));

        assertThat(manifest.localStartOffset()).isEqualTo(8);
        assertThat(manifest.objects()).hasSize(1);
        assertThat(manifest.apply(9, 1, new ManifestChange.Cleared(8)).objects())
                .isEmpty();
    }

    @Test
    void deletingForgetsObjectsAndTheirEpochsButNotTheEnd() {
        Manifest manifest = after(uploaded(0, 10, 0), uploaded(10, 20, 0), new ManifestChange.Deleted(10));
        assertThat(manifest.epochs()).containsExactly(new EpochStart(10, 10));

        Manifest empty = manifest.apply(9, 1, new ManifestChange.Deleted(20));
        assertThat(empty.epochs()).isEmpty();
        assertThat(empty.accepts(uploaded(20, 30, 20))).isTrue();
        assertThat(empty.accepts(uploaded(0, 30, 20))).isFalse();
    }

    @Test
    void changesAndManifestsSurviveEncoding() {
        ManifestChange foreign =
                new ManifestChange.Uploaded(object(new Origin("é/..", new UUID(9, 9), 0), 0, 10), List.of(), 0);
        for (ManifestChange change : List.of(
                foreign,
                new ManifestChange.LocalStart(1),
                new ManifestChange.Deleted(2),
                new ManifestChange.Cleared(3))) {
            ByteBuf bytes = ManifestCodec.encode(change);
            assertThat(ManifestCodec.decode(bytes)).isEqualTo(change);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> ManifestCodec.decode(bytes.slice(0, bytes.readableBytes() - 1)));
        }
        Manifest manifest = after(foreign, uploaded(10, 20, 0), uploaded(20, 30, 0), new ManifestChange.LocalStart(20));
        ByteBuf bytes = Unpooled.buffer();
        ManifestCodec.write(bytes, manifest);
        assertThat(ManifestCodec.read(bytes)).isEqualTo(manifest);
    }

    @Test
    void keysStayUnderTheirClusterAndTellTheirName() {
        RemoteObject object = object(new Origin("../a", new UUID(0, 0), 7), 5, 10);
        String name = "00000000000000000005-00000000000000000010-4-fffffffffffffffb.records";

        assertThat(object.key()).isEqualTo("%2E%2E%2Fa/AAAAAAAAAAAAAAAAAAAAAA/7/" + name);
        assertThat(ObjectName.parse(name)).contains(object.name());
        assertThat(ObjectName.parse("manifest")).isEmpty();
    }

    /** What reading allocates bounds what the manifest keeps. */
    @Test
    void aHundredThousandObjectsTakeLessThanTwentyMegabytes() {
        List<RemoteObject> objects = LongStream.range(0, 100_000)
                .mapToObj(i -> object(OWN, i, i + 1))
                .toList();
        ByteBuf bytes = Unpooled.buffer();
        ManifestCodec.write(bytes, new Manifest(1, 1, objects, List.of(), 100_000, 0));
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        Manifest manifest = ManifestCodec.read(bytes);
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isBetween(1L, 20_000_000L);
        assertThat(manifest.objects()).hasSize(100_000);
    }
}

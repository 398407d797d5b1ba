package io.flotilla.sim.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimDisk;
import io.flotilla.wire.message.DescribeBrokerStatusRequest;
import io.flotilla.wire.message.DescribeBrokerStatusResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@NullMarked
class DifferingMetadataTest {
    private static final Path LOG = Path.of("/data/__cluster_metadata-0");

    // Positions in a record batch.
    private static final int LENGTH = 8;
    private static final int CRC = 17;
    private static final int MAX_TIMESTAMP = 35;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    @Test
    void aBrokerReportsItsDifferingCopyUntilItHasReplacedIt() {
        cluster.start(3);
        cluster.createTopic("orders", 1, 2, 3);
        assertThat(reports()).containsOnly(-1);
        int leader = cluster.leaderOf("__cluster_metadata-0");
        SimBroker odd = cluster.broker(leader % 3 + 1);

        restart(odd, DifferingMetadataTest::alterFirstEntry);
        assertThat(reports().get(odd.id() - 1)).isEqualTo(leader);
        assertThat(reports()).containsOnlyOnce(leader);

        restart(odd, files -> SmallFiles.deleteDirectory(files, LOG));
        assertThat(reports()).containsOnly(-1);
        assertThat(cluster.image(odd.id()).topic("orders")).isNotNull();
    }

    private void restart(SimBroker broker, SimDisk.Edit edit) {
        broker.stop();
        cluster.runUntil(() -> !broker.isRunning());
        broker.disk().edit(edit);
        broker.start();
        cluster.runUntil(broker::isReady);
    }

    /** The batch stays valid, as one of another history would be. */
    private static void alterFirstEntry(FileSystem files) throws IOException {
        Path segment = LOG.resolve("00000000000000000000.log");
        ByteBuffer bytes = ByteBuffer.wrap(SmallFiles.read(files, segment));
        bytes.putLong(MAX_TIMESTAMP, bytes.getLong(MAX_TIMESTAMP) + 1);
        int start = CRC + Integer.BYTES;
        int end = LENGTH + Integer.BYTES + bytes.getInt(LENGTH);
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(start, end - start));
        SmallFiles.replace(files, segment, bytes.putInt(CRC, (int) crc.getValue()));
    }

    private List<Integer> reports() {
        cluster.run(3_000);
        return IntStream.rangeClosed(1, 3)
                .mapToObj(id -> cluster.await(cluster.call(
                        id,
                        new DescribeBrokerStatusRequest(),
                        0,
                        DescribeBrokerStatusResponse.class,
                        DescribeBrokerStatusResponse::metadataDiffersFrom)))
                .toList();
    }
}

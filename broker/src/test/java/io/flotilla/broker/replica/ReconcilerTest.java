package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.quorum.Configuration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ReconcilerTest {
    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, Map.of(), 4);

    /** The leader in between may have removed a replica, which then deletes its data. */
    @Test
    void aMetadataRefreshFromAnEarlierTermAllowsNoChangeOfMembers() {
        CompletableFuture<Void> refresh = cluster.delayNextRefresh();
        cluster.holdMetadata(true);
        cluster.reassign(1, 2, 4);
        cluster.transfer(1, 2);
        cluster.transfer(2, 1);

        refresh.complete(null);
        cluster.loop.advance(1_000);
        assertThat(cluster.replica(1).group().core().configuration()).isEqualTo(Configuration.of(1, 2, 3));

        cluster.holdMetadata(false);
        cluster.await(() -> !cluster.assignment().isPending());
    }
}

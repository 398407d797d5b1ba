package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.Seeds;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A failover cannot rewind groups while their coordinator is down. It says so, and both ways that it names work. */
class FailoverWithoutCoordinatorTest extends MirrorScenario {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private int coordinator;
    private int survivor;

    FailoverWithoutCoordinatorTest() {
        super(Map.of(
                "offsets.topic.num.partitions", "1",
                "offsets.topic.replication.factor", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "mirror.sync.interval.ms", "500"));
    }

    @BeforeEach
    void loseTheCoordinator() throws IOException {
        cluster.start(3);
        ScriptedSource source = new ScriptedSource(cluster.world, cluster.network);
        source.versions.putAll(Map.of(ApiKey.LIST_GROUPS, 4, ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS, 0));
        source.append(plain("job"));
        alter(
                1,
                AlterMirrorRequest.builder()
                        .link("kafka")
                        .topics("t")
                        .groups(".*")
                        .build());
        awaitCopied(1);
        cluster.run(3_000);
        coordinator = cluster.leaderOf("__consumer_offsets-0");
        survivor = coordinator % 3 + 1;
        cluster.broker(coordinator).kill();
        cluster.run(10_000);

        AlterMirrorResponse refusal = cluster.await(
                cluster.call(survivor, failover().build(), 0, AlterMirrorResponse.class, answer -> answer));
        assertThat(refusal.errorMessage()).contains("No mirror was opened", "--newest-offsets");
        awaitState(COPYING);
    }

    @Test
    void theNewestOffsetsNeedNoCoordinator() {
        alter(survivor, failover().newestOffsets(true).build());
        assertThat(awaitState(PROMOTED).promotedAt()).isEqualTo(1);
    }

    @Test
    void aRetryWorksOnceTheCoordinatorIsBack() {
        cluster.broker(coordinator).start();
        cluster.run(10_000);
        alter(survivor, failover().build());
        assertThat(awaitState(PROMOTED).promotedAt()).isEqualTo(1);
    }

    private static AlterMirrorRequest.Builder failover() {
        return AlterMirrorRequest.builder().link("kafka").action(FAIL_OVER);
    }
}

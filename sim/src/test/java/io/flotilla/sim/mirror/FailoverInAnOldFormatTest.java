package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.Seeds;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.UpdateFeaturesRequest;
import io.flotilla.wire.message.UpdateFeaturesResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An upgraded standby that keeps its way back has no safe offsets. */
class FailoverInAnOldFormatTest extends MirrorScenario {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    FailoverInAnOldFormatTest() {
        super(Map.of("feature.auto.upgrade.enable", "false", "mirror.sync.interval.ms", "500"));
    }

    @Test
    void aFailoverOpensTheMirrorsAndWarnsThatGroupsSkipInput() throws IOException {
        cluster.start(3);
        upgrade(7);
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

        AlterMirrorRequest failover =
                AlterMirrorRequest.builder().link("kafka").action(FAIL_OVER).build();
        AlterMirrorResponse response =
                cluster.await(cluster.call(1, failover, 0, AlterMirrorResponse.class, answer -> answer));

        assertThat(response.warnings()).anyMatch(warning -> warning.contains("Groups keep their newest offsets"));
        assertThat(awaitState(PROMOTED).promotedAt()).isEqualTo(1);
    }

    private void upgrade(int formatVersion) {
        var update = UpdateFeaturesRequest.Update.builder()
                .feature("flotilla.version")
                .maxVersionLevel((short) formatVersion)
                .build();
        var request =
                UpdateFeaturesRequest.builder().featureUpdates(List.of(update)).build();
        assertThat(cluster.ask(request, UpdateFeaturesResponse.class, UpdateFeaturesResponse::errorCode))
                .isEqualTo(ErrorCode.NONE);
    }
}

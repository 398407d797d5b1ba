package io.flotilla.sim.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.Seeds;
import io.flotilla.wire.message.RequestCutRequest;
import io.flotilla.wire.message.RequestCutResponse;
import io.flotilla.wire.message.RequestCutResponse.Mark;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A third cluster asks a standby for cuts. */
class StandbyAsSourceTest extends MirrorScenario {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    @Test
    void aMirrorHasMarksOnlyAfterItsPromotion() {
        cluster.start(3);
        startOld();
        create(OLD, "t");
        produce(leader(List.of(OLD)), plain("a"));
        alter(1, "old", CREATE);
        awaitCopied(1);
        assertThat(marks()).isEmpty();

        alter(1, "old", PROMOTE);
        awaitState(PROMOTED);
        cluster.run(3_000);
        assertThat(marks()).map(Mark::endOffset).containsExactly(1L);
    }

    private List<Mark> marks() {
        RequestCutResponse cut =
                cluster.await(cluster.call(1, new RequestCutRequest(false), 0, RequestCutResponse.class, all -> all));
        assertThat(cut.topics()).map(RequestCutResponse.Topic::name).containsExactly("t");
        return cut.topics().getFirst().marks();
    }
}

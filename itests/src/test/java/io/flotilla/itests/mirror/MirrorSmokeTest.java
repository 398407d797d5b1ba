package io.flotilla.itests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.FeatureBroker;
import io.flotilla.itests.harness.SharedCluster;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A topic moves from one Flotilla cluster to another, and back. */
@ExtendWith(SharedCluster.class)
final class MirrorSmokeTest {
    @Test
    void aMirrorCopiesItsSourceTakesRecordsOncePromotedAndReturnsThem(Clients source, FeatureBroker target)
            throws Exception {
        TopicPartition partition = new TopicPartition("mirrored", 0);
        source.createTopic("mirrored", 1);
        source.produce(partition, "before");

        target.cli().out("mirror create " + FeatureBroker.LINK + " --topics mirrored");
        Await.untilAsserted(() -> target.cli().out("topic describe mirrored"));
        source.produce(partition, "during");
        target.cli().out("mirror promote " + FeatureBroker.LINK + " --yes");
        target.clients().produce(partition, "after");

        assertThat(Clients.values(target.clients().consumeAll("mirrored")))
                .containsExactly("before", "during", "after");

        target.cli()
                .out("mirror return " + FeatureBroker.LINK + " --yes --topics mirrored --source " + source.bootstrap());

        assertThat(Mirrored.describe(source.consumeAll("mirrored")))
                .isEqualTo(Mirrored.describe(target.clients().consumeAll("mirrored")));
    }
}

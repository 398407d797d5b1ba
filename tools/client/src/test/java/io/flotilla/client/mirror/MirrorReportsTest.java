package io.flotilla.client.mirror;

import static io.flotilla.client.mirror.MirrorAnswers.copying;
import static io.flotilla.client.mirror.MirrorAnswers.link;
import static io.flotilla.client.mirror.MirrorAnswers.orders;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.wire.message.DescribeMirrorsResponse.Link;
import io.flotilla.wire.message.DescribeMirrorsResponse.Topic;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MirrorReportsTest {
    @Test
    void addsUpTheLeadersAndCountsProgressFromWhereTheCopyBegan() {
        MirrorTopic topic = merge(
                orders(0, 2, copying(0, 1_100, 1_400).startOffset(1_000).lagMs(7_000)),
                orders(0, 2, copying(1, 200, 200)));

        assertThat(topic.state()).isEqualTo(MirrorState.COPYING);
        assertThat(topic.lag()).isEqualTo(300);
        assertThat(topic.lagMs()).isEqualTo(7_000);
        assertThat(topic.percentCopied()).isEqualTo(50);
    }

    @Test
    void aPartitionThatNobodyReportsIsUnknownAndSoIsItsTopicsLag() {
        MirrorTopic topic = merge(orders(0, 2, copying(0, 5, 5)));

        assertThat(topic.partitions())
                .extracting(MirrorPartition::state)
                .containsExactly(MirrorState.CAUGHT_UP, MirrorState.UNKNOWN);
        assertThat(topic.state()).isEqualTo(MirrorState.UNKNOWN);
        assertThat(topic.lag()).isNull();
        assertThat(topic.percentCopied()).isNull();
    }

    @Test
    void aDeposedLeaderIsNotBelieved() {
        Topic deposed = orders(0, 1, copying(0, 5, 5).leaderEpoch(1));
        Topic current = orders(0, 1, copying(0, 5, 9).leaderEpoch(2));

        assertThat(merge(deposed, current).lag()).isEqualTo(4);
        assertThat(merge(current, deposed).lag()).isEqualTo(4);
        MirrorLink alone = MirrorReports.merge(List.of(link(deposed).build()), (partition, epoch) -> epoch >= 2)
                .get(0);
        assertThat(alone.topics().get(0).state()).isEqualTo(MirrorState.UNKNOWN);
    }

    @Test
    void onlyAPartitionThatHearsItsSourceIsCaughtUp() {
        assertThat(merge(orders(0, 1, copying(0, 0, -1))).state()).isEqualTo(MirrorState.COPYING);
        assertThat(merge(orders(0, 1, copying(0, 5, 5).state((byte) 3))).state())
                .isEqualTo(MirrorState.SOURCE_UNAVAILABLE);
        assertThat(merge(orders(0, 1, copying(0, 9, 5).state((byte) 4))).lag()).isNull();
    }

    @Test
    void aTopicIsPromotedWhenAllBrokersAgree() {
        assertThat(merge(orders(3, 1), orders(2, 1)).stage()).isEqualTo(MirrorStage.OPENING);
        assertThat(merge(orders(3, 1), orders(3, 1)).state()).isEqualTo(MirrorState.PROMOTED);
    }

    @Test
    void onlyTheCoordinatorKnowsWhetherTheLinkWorks() {
        Link other = link().build();
        Link coordinator = link().coordinating(true).problem("refused").build();

        assertThat(merge(List.of(other)).state()).isEqualTo("unknown");
        assertThat(merge(List.of(other, coordinator, other)).problem()).isEqualTo("refused");
    }

    private static MirrorTopic merge(Topic... brokers) {
        return merge(Stream.of(brokers).map(topic -> link(topic).build()).toList())
                .topics()
                .get(0);
    }

    private static MirrorLink merge(List<Link> reports) {
        return MirrorReports.merge(reports, (partition, epoch) -> true).get(0);
    }
}

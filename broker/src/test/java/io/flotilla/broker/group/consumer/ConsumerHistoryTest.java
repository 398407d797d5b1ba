package io.flotilla.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.consumer.ConsumerBed.Client;
import io.flotilla.wire.message.DescribeGroupHistoryResponse.Rebalance;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The causes that the coordinator notes for groups with epochs. Share and streams groups use the same code. */
class ConsumerHistoryTest {
    private final ConsumerBed bed = new ConsumerBed();

    private List<Rebalance> history() {
        return bed.ask(machine -> machine.describeHistory(ConsumerBed.GROUP, topic -> true))
                .rebalances();
    }

    @Test
    void namesEachCauseAndItsMember() {
        Client first = bed.client("a");
        Client second = bed.client("b");
        long joinedMs = bed.loop.millis();
        bed.settle(first, second);
        second.topics = List.of("t", "later");
        bed.settle(first, second);
        bed.metadata.addTopic("later", 1);
        bed.settle(first, second);
        second.leave(-1);
        bed.loop.advance(120_000);

        assertThat(history())
                .extracting(each -> each.cause() + " " + each.memberId() + " " + each.members())
                .containsExactly(
                        "JOINED a 1", "JOINED b 2", "SUBSCRIPTION b 2", "TOPICS  2", "LEFT b 1", "SESSION_EXPIRED a 0");
        assertThat(history().get(5).joinedMs()).isEqualTo(joinedMs);
    }

    @Test
    void aMemberFromBeforeAFailoverCountsAsOld() {
        Client member = bed.client("a");
        bed.settle(member);
        bed.failOver();
        member.leave(-1);
        assertThat(history()).singleElement().extracting(Rebalance::joinedMs).isEqualTo(0L);
    }
}

package io.flotilla.log.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProducerTableTest {
    private final ProducerTable table = new ProducerTable();

    /** The table lists its producers in slot order. Ids that follow each other there form the runs that make removals quadratic. */
    @Test
    void consecutiveIdsDoNotFillConsecutiveSlots() {
        LongStream.range(0, 50_000).forEach(id -> table.add(new Producer(id)));

        List<Long> ids = table.values().stream().map(producer -> producer.id).toList();
        int neighbours = 0;
        for (int i = 1; i < ids.size(); i++) {
            neighbours += Math.abs(ids.get(i) - ids.get(i - 1)) == 1 ? 1 : 0;
        }
        assertThat(ids).hasSize(50_000);
        assertThat(neighbours).isLessThan(100);
    }

    @Test
    void findsTheRemainingProducersAfterItShrinks() {
        List<Producer> producers =
                LongStream.range(0, 1_000).mapToObj(Producer::new).toList();
        producers.forEach(table::add);
        producers.subList(0, 990).forEach(table::remove);

        table.shrink();

        assertThat(table.size()).isEqualTo(10);
        assertThat(producers)
                .allSatisfy(
                        producer -> assertThat(table.get(producer.id)).isSameAs(producer.id < 990 ? null : producer));
    }
}

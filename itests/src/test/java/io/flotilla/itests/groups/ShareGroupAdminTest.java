package io.flotilla.itests.groups;

import static io.flotilla.itests.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.SharedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka's admin client describes, rewinds and deletes a share group. */
@ExtendWith(SharedCluster.class)
final class ShareGroupAdminTest {
    private static final String GROUP = "rewound-workers";
    private static final TopicPartition JOBS = new TopicPartition("rewound-jobs", 0);

    @Test
    void aGroupReadsFromWhereItIsReset(Clients clients) throws Exception {
        clients.createTopic(JOBS.topic(), 1);
        clients.produce(JOBS, "a", "b", "c");
        try (Admin admin = clients.admin()) {
            get(admin.alterShareGroupOffsets(GROUP, Map.of(JOBS, 1L)).all());
            assertThat(offsets(admin).get(JOBS).lag()).contains(2L);
            try (KafkaShareConsumer<String, String> consumer = join(clients)) {
                assertThat(accept(consumer, 2)).containsExactly("b", "c");
                assertThat(offsets(admin).get(JOBS).startOffset()).isEqualTo(3);
                assertThat(describe(admin).members())
                        .singleElement()
                        .satisfies(member -> assertThat(member.assignment().topicPartitions())
                                .containsExactly(JOBS));
                assertThatThrownBy(() ->
                                get(admin.deleteShareGroups(List.of(GROUP)).all()))
                        .isInstanceOf(GroupNotEmptyException.class);
            }
            assertThat(describe(admin).groupState()).isEqualTo(GroupState.EMPTY);

            get(admin.alterShareGroupOffsets(GROUP, Map.of(JOBS, 0L)).all());
            try (KafkaShareConsumer<String, String> consumer = join(clients)) {
                assertThat(accept(consumer, 3)).containsExactly("a", "b", "c");
            }
            get(admin.deleteShareGroupOffsets(GROUP, Set.of(JOBS.topic())).all());
            assertThat(offsets(admin)).isEmpty();
            get(admin.deleteShareGroups(List.of(GROUP)).all());
            assertThatThrownBy(() -> describe(admin)).isInstanceOf(GroupIdNotFoundException.class);
        }
    }

    private static KafkaShareConsumer<String, String> join(Clients clients) {
        KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", clients.bootstrap(), "group.id", GROUP, "fetch.max.wait.ms", 100),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of(JOBS.topic()));
        return consumer;
    }

    private static List<String> accept(KafkaShareConsumer<String, String> consumer, int count) throws Exception {
        List<String> values = new ArrayList<>();
        Await.until(count + " records arrive", () -> {
            consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
            return values.size() >= count;
        });
        assertThat(consumer.commitSync().values()).allMatch(failure -> failure.isEmpty());
        return values;
    }

    private static ShareGroupDescription describe(Admin admin) throws Exception {
        return get(admin.describeShareGroups(List.of(GROUP)).describedGroups().get(GROUP));
    }

    private static Map<TopicPartition, SharePartitionOffsetInfo> offsets(Admin admin) throws Exception {
        return get(admin.listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(GROUP));
    }
}

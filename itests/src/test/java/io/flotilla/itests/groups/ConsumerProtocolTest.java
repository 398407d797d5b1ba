package io.flotilla.itests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.PollingMember;
import io.flotilla.itests.harness.SharedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's Java consumer with {@code group.protocol=consumer}. */
@ExtendWith(SharedCluster.class)
final class ConsumerProtocolTest {
    private static final Map<String, Object> NEW = Map.of("group.protocol", "consumer");
    private static final int PARTITIONS = 4;
    private static final int RECORDS = 20;

    @Test
    void membersShareATopicAndReadEachRecordOnce(Clients clients) throws Exception {
        String topic = "kip848-shared";
        clients.createTopic(topic, PARTITIONS);
        try (PollingMember byName = PollingMember.of(clients, topic, topic, NEW);
                PollingMember byRegex = new PollingMember(
                        clients,
                        topic,
                        NEW,
                        (consumer, listener) -> consumer.subscribe(new SubscriptionPattern("kip848-sh.*"), listener))) {
            List<PollingMember> members = List.of(byName, byRegex);
            shareAndRead(clients, topic, "a", members, members);
            ConsumerGroupDescription group = describe(clients, topic);
            assertThat(group.type()).isEqualTo(GroupType.CONSUMER);
            assertThat(group.partitionAssignor()).isEqualTo("uniform");
            assertThat(values(members)).containsExactlyInAnyOrder(Clients.numbered("a", RECORDS));
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {RangeAssignor.class, CooperativeStickyAssignor.class})
    @Tag("full")
    void aLiveGroupRollsToTheNewProtocolAndBack(Class<?> assignor, Clients clients) throws Exception {
        String topic = "rolling-" + assignor.getSimpleName();
        clients.createTopic(topic, PARTITIONS);
        Map<String, Object> classic =
                Map.of("partition.assignment.strategy", assignor.getName(), "heartbeat.interval.ms", 300);
        List<PollingMember> all = new ArrayList<>();
        try {
            all.add(PollingMember.of(clients, topic, topic, classic));
            shareAndRead(clients, topic, "start", all, all);
            int step = 0;
            for (Map<String, Object> protocol : List.of(NEW, classic)) {
                PollingMember old = all.get(step++);
                PollingMember next = PollingMember.of(clients, topic, topic, protocol);
                all.add(next);
                shareAndRead(clients, topic, "mixed" + step + "-", List.of(old, next), all);
                assertThat(describe(clients, topic).type()).isEqualTo(GroupType.CONSUMER);
                old.close();
                shareAndRead(clients, topic, "alone" + step + "-", List.of(next), all);
            }
            assertThat(describe(clients, topic).type()).isEqualTo(GroupType.CLASSIC);
            assertThat(values(all)).hasSize(5 * RECORDS).doesNotHaveDuplicates();
            assertThat(all).extracting(PollingMember::failure).containsOnlyNulls();
        } finally {
            all.forEach(PollingMember::close);
        }
    }

    private static void shareAndRead(
            Clients clients, String topic, String prefix, List<PollingMember> live, List<PollingMember> all)
            throws Exception {
        Await.until(
                "the members have equal shares",
                () -> live.stream().allMatch(member -> member.assignment().size() == PARTITIONS / live.size()));
        try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, prefix + i));
            }
        }
        Await.until("all records are read", () -> values(all).containsAll(List.of(Clients.numbered(prefix, RECORDS))));
    }

    private static List<String> values(List<PollingMember> members) {
        return members.stream().map(PollingMember::values).flatMap(List::stream).toList();
    }

    private static ConsumerGroupDescription describe(Clients clients, String group)
            throws ExecutionException, InterruptedException {
        try (Admin admin = clients.admin()) {
            return admin.describeConsumerGroups(List.of(group))
                    .describedGroups()
                    .get(group)
                    .get();
        }
    }
}

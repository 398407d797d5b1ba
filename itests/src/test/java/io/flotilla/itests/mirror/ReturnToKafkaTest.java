package io.flotilla.itests.mirror;

import static io.flotilla.itests.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.TransactionLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The way back to three brokers of the current Kafka. */
@Tag("full")
@SuppressWarnings("try") // the follower only has to run
final class ReturnToKafkaTest extends ReturnScenarios {
    private SecuredKafka kafka;

    @BeforeAll
    void start() throws IOException {
        kafka = new SecuredKafka("return-kafka", 3);
        kafka.awaitReady();
        startFlotilla(new Clients(kafka.plaintextBootstrap()));
    }

    @AfterAll
    void stop() {
        stopFlotilla();
        kafka.close();
    }

    @Test
    void killsOfTheCommandAndOfKafkasLeaderAndCoordinatorShiftNoOffset() throws Exception {
        TopicPartition ledger = create("ledger", 3, Map.of());
        promote();
        // The first transaction aborts, so the kills come among fillers.
        transact(ledger.topic(), 3, 2, 6_000);
        transact(ledger.topic(), 3, 30, 2);

        try (Background command = new Background(follower(), log())) {
            Await.until("fillers arrive", () -> end(there, ledger) > 2);
            command.kill();
            long killedAt = end(there, ledger);
            String id = "flotilla-return-" + link;
            // Each broker also leads one of the three partitions.
            int coordinator =
                    get(there.describeTransactions(List.of(id)).description(id)).coordinatorId();
            command.start(follower());
            Await.until("the copy resumes", () -> end(there, ledger) >= Math.min(killedAt + 400, end(here, ledger)));
            kafka.kill(coordinator);
            transact(ledger.topic(), 3, 3, 2);
            Await.until(
                    Duration.ofMinutes(2),
                    () -> "Kafka catches up; see " + log(),
                    () -> end(there, ledger) == end(here, ledger));
            kafka.start(coordinator);
        }
        kafka.awaitReady();

        cli.out(command() + " --yes");
        assertReturned(ledger);
    }

    @Test
    void aFollowerCopiesWhatIsNewStopsAtAStrayProducerAndYieldsToASecondCopy() throws Exception {
        TopicPartition stray = create("stray", 1, Map.of());
        promote();
        try (Background command = new Background(follower(), log())) {
            awaitLog("Kafka follows 1 of 1");
            TopicPartition added = createHere("added");
            transact(added.topic(), 1, 3, 1);
            var offsets = Map.of(added, new OffsetAndMetadata(3));
            get(here.alterConsumerGroupOffsets(link, offsets).all());
            Await.untilAsserted(() -> assertThat(offsetsOnKafka()).isEqualTo(offsets));

            source.produce(stray, "stray");
            target.produce(stray, "a", "b");
            awaitLog(stray + " is blocked: another producer has written to Kafka");
            awaitLog("group offsets stop following");
            assertThat(end(there, stray)).isEqualTo(3);

            try (TransactionLoad load = new TransactionLoad(target, added.topic(), 1)) {
                incomplete(command() + " --yes");
                awaitLog("has taken over this link");
            }
            cli.out(command() + " --yes --topics " + added.topic());
            assertReturned(added);
        }
    }

    @Test
    void aFollowerMovesNoGroupPastOutputThatAnOpenTransactionHoldsBack() throws Exception {
        TopicPartition work = create("work", 1, Map.of());
        promote();
        var offsets = Map.of(work, new OffsetAndMetadata(2));
        try (KafkaProducer<String, String> other = target.producer(Map.of("transactional.id", link))) {
            other.initTransactions();
            other.beginTransaction();
            other.send(new ProducerRecord<>(work.topic(), "undecided")).get();
            target.produce(work, "output");
            get(here.alterConsumerGroupOffsets(link, offsets).all());
            try (Background command = new Background(follower(), log())) {
                awaitLog("Kafka follows 1 of 1");
                assertThat(offsetsOnKafka()).isEmpty();
                other.commitTransaction();
                Await.untilAsserted(() -> assertThat(offsetsOnKafka()).isEqualTo(offsets));
            }
        }
    }

    @Test
    void theWayStaysOpenForOtherTopicsWhileAPartitionHasNoLeader() throws Exception {
        TopicPartition orders = create("orders", 1, Map.of());
        TopicPartition lonely = new TopicPartition(link + "-lonely", 0);
        get(there.createTopics(List.of(new NewTopic(lonely.topic(), Map.of(0, List.of(1)))))
                .all());
        promote();
        try (Background command = new Background(follower(), log())) {
            awaitLog("Kafka follows 2 of 2");
            kafka.kill(1);
            target.produce(lonely, "output");
            var offsets = Map.of(orders, new OffsetAndMetadata(2));
            get(here.alterConsumerGroupOffsets(link, offsets).all());
            try {
                awaitLog("group offsets stop following (" + link + "), because " + lonely);
                target.produce(orders, "new");
                Await.until("the other topic follows", () -> end(there, orders) == 3);
                assertThat(offsetsOnKafka()).isEmpty();
            } finally {
                kafka.start(1);
                kafka.awaitReady();
            }
            Await.untilAsserted(() -> assertThat(offsetsOnKafka()).isEqualTo(offsets));
            assertReturned(lonely);
        }
    }

    @Test
    void theWayStaysOpenAfterTheLinkIsDeleted() throws Exception {
        TopicPartition orders = create("orders", 1, Map.of());
        promote();
        cli.out("mirror delete " + link);
        target.produce(orders, "new");

        cli.out(command() + " --yes");

        assertReturned(orders);
    }

    @Test
    void compactedGapsAreFilledUnlessATombstoneHasExpired() throws Exception {
        TopicPartition thinned = create("thinned", 1, Map.of("cleanup.policy", "compact"));
        TopicPartition deleted = create("deleted", 1, Map.of("cleanup.policy", "compact"));
        promote();
        try (KafkaProducer<String, String> producer = target.producer(Map.of())) {
            producer.send(new ProducerRecord<>(deleted.topic(), "k0", null)).get();
            for (int i = 0; i < 1_000; i++) {
                var _ = producer.send(new ProducerRecord<>(thinned.topic(), i % 100 == 0 ? "kept" + i : "often", "v"));
            }
            for (String topic : List.of(thinned.topic(), deleted.topic())) {
                cli.out(
                        "topic alter " + topic
                                + " --config segment.ms=500 --config delete.retention.ms=1 --config min.cleanable.dirty.ratio=0.01");
            }
            Await.untilAsserted(() -> {
                for (String topic : List.of(thinned.topic(), deleted.topic())) {
                    producer.send(new ProducerRecord<>(topic, UUID.randomUUID().toString(), "rolls"))
                            .get();
                }
                assertThat(target.consumeAll(thinned.topic()))
                        .filteredOn(each -> each.key().equals("often"))
                        .hasSize(1);
                assertThat(target.consumeAll(deleted.topic()))
                        .noneMatch(each -> each.key().equals("k0"));
            });
        }

        assertThat(cli.json(command() + " --topics " + thinned.topic())
                        .at("/partitions/0/fillers")
                        .asLong())
                .isEqualTo(989);
        assertThat(cli.out(command() + " --topics " + thinned.topic()))
                .containsPattern("warning: topic " + thinned.topic() + " gets 989 fillers.*as records.*seek by time");
        assertThat(incomplete(command() + " --yes"))
                .containsPattern(deleted + " is blocked: .*tombstone expired")
                .contains("delete.retention.ms=1 does not travel");
        assertReturned(thinned);
        assertThat(end(there, deleted)).isEqualTo(2);
    }

    @Test
    void aRepartitionTopicIsSkippedOnlyIfItIsDrained() throws Exception {
        TopicPartition drained = create("drained-repartition", 1, Map.of());
        TopicPartition unread = create("unread-repartition", 1, Map.of());
        promote();
        for (TopicPartition partition : List.of(drained, unread)) {
            target.produce(partition, "a", "b", "c");
            trim(partition, 4);
        }
        get(here.alterConsumerGroupOffsets(
                        link, Map.of(drained, new OffsetAndMetadata(5), unread, new OffsetAndMetadata(4)))
                .all());

        assertThat(cli.json(command() + " --yes").findValuesAsText("state")).containsExactly("skipped", "returned");

        assertThat(offsetsOnKafka())
                .isEqualTo(Map.of(drained, new OffsetAndMetadata(2), unread, new OffsetAndMetadata(2)));
        assertThat(source.consumeAll(unread.topic()))
                .extracting(ConsumerRecord::offset)
                .containsExactly(0L, 1L, 2L);
    }

    @Test
    void settingsThatReplaceOrRefuseTimestampsAreNamed() throws Exception {
        TopicPartition stamped = create("stamped", 1, Map.of("message.timestamp.type", "LogAppendTime"));
        TopicPartition strict = create("strict", 1, Map.of());
        promote();
        target.produce(stamped, "new");
        target.produce(strict, "new");
        new Cli(source).out("topic alter " + strict.topic() + " --config message.timestamp.before.max.ms=1");

        Await.untilAsserted(() -> assertThat(cli.out(command()))
                .contains("Kafka replaces the timestamps", "older than message.timestamp.before.max.ms=1"));
        assertThat(incomplete(command() + " --yes"))
                .containsPattern("stamped +0 +returned")
                .contains(strict + " is blocked: Kafka refused offset 2 (INVALID_TIMESTAMP)");
    }

    @Test
    void runningApplicationsKeepAReturnIncompleteAndNoGroupIsRewound() throws Exception {
        TopicPartition busy = create("busy", 1, Map.of());
        promote();
        var further = Map.of(busy, new OffsetAndMetadata(2));
        get(there.alterConsumerGroupOffsets(link, further).all());
        try (KafkaProducer<String, String> producer = target.producer(Map.of("transactional.id", link));
                KafkaConsumer<String, String> member =
                        target.consumer(Map.of("group.id", link, "enable.auto.commit", false))) {
            member.subscribe(List.of(busy.topic()));
            Clients.poll(member, 2);
            member.commitSync(Map.of(busy, new OffsetAndMetadata(1)));
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(busy.topic(), "undecided")).get();

            assertThat(incomplete(command() + " --yes"))
                    .contains(
                            "still has members here",
                            "an open transaction here",
                            "problem: group " + link + " is further in topic");
        }
        assertThat(end(there, busy)).isEqualTo(2);
        assertThat(offsetsOnKafka()).isEqualTo(further);
    }

    @Test
    void missingRightsAndAWrongClusterAreNamed() throws Exception {
        TopicPartition guarded = create("guarded", 1, Map.of());
        promote();
        transact(guarded.topic(), 1, 2, 1);
        String limited = "mirror return %s --source %s --source-config %s"
                .formatted(link, kafka.mirror().bootstrap(), kafka.mirror().file());
        allow(ResourceType.TOPIC, guarded.topic(), AclOperation.READ);
        allow(ResourceType.TOPIC, guarded.topic(), AclOperation.DESCRIBE_CONFIGS);
        allow(ResourceType.GROUP, "flotilla-return-" + link, AclOperation.READ);
        allow(ResourceType.TRANSACTIONAL_ID, "flotilla-return-" + link, AclOperation.WRITE);

        assertThat(incomplete("mirror return " + link + " --source " + target.bootstrap()))
                .contains("copied from cluster");
        Await.untilAsserted(() -> assertThat(incomplete(limited)).contains("needs ALTER on Kafka's cluster"));
        allow(ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALTER);
        assertThat(incomplete(limited + " --yes")).contains("remove any denial for User:*");
        allow(ResourceType.TOPIC, guarded.topic(), AclOperation.WRITE);
        cli.out(limited + " --yes");
        assertReturned(guarded);
    }

    private void allow(ResourceType type, String name, AclOperation operation) throws Exception {
        get(there.createAcls(List.of(new AclBinding(
                        new ResourcePattern(type, name, PatternType.LITERAL),
                        new AccessControlEntry("User:mirror", "*", operation, AclPermissionType.ALLOW))))
                .all());
    }

    private Command follower() {
        return KafkaTools.tool("io.flotilla.cli.Flotilla")
                .and(Command.split(command() + " --follow --yes -b " + target.bootstrap()));
    }

    private Path log() {
        return directory.resolve(link + ".log");
    }

    private void awaitLog(String text) {
        Await.untilAsserted(() -> assertThat(Files.readString(log())).contains(text));
    }
}

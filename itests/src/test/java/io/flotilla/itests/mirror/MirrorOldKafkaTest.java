package io.flotilla.itests.mirror;

import static io.flotilla.itests.harness.Clients.get;
import static io.flotilla.itests.mirror.KafkaShop.ARCHIVE;
import static io.flotilla.itests.mirror.KafkaShop.IDLE;
import static io.flotilla.itests.mirror.KafkaShop.LEDGER;
import static io.flotilla.itests.mirror.KafkaShop.TRIMMED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.harness.TransactionLoad;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mirrors the oldest Kafka that a link supports: 2.8, with ZooKeeper. */
@Tag("full")
@SuppressWarnings("try") // brokers and loads only have to run
final class MirrorOldKafkaTest {
    private static final Map<TopicPartition, OffsetAndMetadata> OFFSETS =
            Map.of(new TopicPartition(TRIMMED, 0), new OffsetAndMetadata(50, "note"));

    private final Path directory = TestDirectory.empty("mirror-old-kafka");

    @Test
    void copiesStopsAtARecreatedTopicAndPromotes() throws Exception {
        assumeTrue(Command.of("kcat", "-V").works(), "kcat is not installed; on Debian: apt-get install kcat");
        try (OldKafka kafka = new OldKafka(directory);
                ProcessCluster flotilla = ProcessCluster.start(
                        1,
                        directory,
                        Map.of(
                                "mirror.link.old.bootstrap.servers",
                                kafka.clients().bootstrap()));
                Admin there = kafka.clients().admin()) {
            Clients source = kafka.clients();
            Clients target = new Clients(flotilla.bootstrap(), Map.of("allow.auto.create.topics", false));
            Cli cli = new Cli(target);
            Mirrored mirrored = new Mirrored("old", source, target, cli);
            new KafkaShop(source, 1, false).create();
            get(there.alterConsumerGroupOffsets("billing", OFFSETS).all());

            try (var _ = new TransactionLoad(source, LEDGER, KafkaShop.PARTITIONS)) {
                cli.out("mirror create old --topics shop.* --groups .*");
                Await.until(
                        "transactions arrive", () -> target.consumeAll(LEDGER).size() > 10);
            }
            for (String topic : List.of(LEDGER, ARCHIVE, TRIMMED, IDLE)) {
                mirrored.awaitCopy(topic);
                mirrored.assertSame(topic);
                Mirrored.assertSameWithKcat(
                        Command.of("kcat", "-b", source.bootstrap()),
                        Command.of("kcat", "-b", target.bootstrap()),
                        topic);
            }
            assertThat(cli.out("mirror verify old")).contains("in 10 partitions: no difference");

            get(there.deleteTopics(List.of(IDLE)).all());
            Await.untilAsserted(() -> get(there.createTopics(List.of(new NewTopic(IDLE, 2, (short) 1)))
                    .all()));
            source.produce(new TopicPartition(IDLE, 0), Clients.numbered("other", 20));
            assertThat(mirrored.awaitStop(IDLE)).isEqualTo("source-recreated");
            assertThat(Clients.values(target.consumeAll(IDLE))).containsExactly(Clients.numbered("idle", 10));

            cli.out("mirror promote old --yes --timeout-ms 60000 --topics " + TRIMMED);
            try (Admin here = target.admin()) {
                assertThat(get(here.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata()))
                        .isEqualTo(OFFSETS);
            }
            assertThat(target.produce(new TopicPartition(TRIMMED, 1), "new")
                            .get(0)
                            .offset())
                    .isEqualTo(100);
            flotilla.assertLogsClean();
        }
    }
}

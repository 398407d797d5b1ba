package io.flotilla.iceberg.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.client.admin.ClusterInspector;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.health.Health;
import io.flotilla.client.tables.IcebergTable;
import io.flotilla.client.tables.TableVerification;
import io.flotilla.client.tables.TableVerification.Result;
import io.flotilla.iceberg.TableCluster;
import io.flotilla.iceberg.rows.TableWriter;
import io.flotilla.wire.message.VerifyTableResponse;
import io.flotilla.wire.message.VerifyTableResponse.Difference;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.expressions.Expressions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class VerifyTableTest {
    /** More than the first range. */
    private static final int RECORDS = 17_000;

    private static final Map<String, String> WITH_ACLS = Map.of(
            "authorizer.class.name",
            AuthorizerProperties.STANDARD,
            "allow.everyone.if.no.acl.found",
            "true",
            "inter.broker.secret",
            "known-to-the-brokers-only");

    @Test
    void findsEachKindOfDifferenceAndNothingElse() throws Exception {
        try (TableCluster cluster = new TableCluster(1, WITH_ACLS);
                KafkaClient client = KafkaClient.connect(cluster.address(0), 30_000)) {
            cluster.createTopic("t", Map.of("iceberg.mode", "raw", "retention.ms", "-1"));
            try (var producer = cluster.producer(Map.of("transactional.id", "p"))) {
                producer.initTransactions();
                producer.beginTransaction();
                IntStream.range(0, RECORDS)
                        .mapToObj(i -> producer.send(new ProducerRecord<>("t", 0, 5L, null, "v")))
                        .toList()
                        .get(0)
                        .get();
                producer.commitTransaction();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("t", "aborted")).get();
                producer.abortTransaction();
            }
            Supplier<Result> verify = () -> new TableVerification(client, "t", (fraction, equal) -> {})
                    .run()
                    .get(0);
            TableCluster.await(
                    () -> assertThat(verify.get()).isEqualTo(new Result(0, 0, RECORDS + 3, 0, RECORDS, 0, List.of())));

            long start = RECORDS - 4;
            cluster.admin
                    .deleteRecords(Map.of(new TopicPartition("t", 0), RecordsToDelete.beforeOffset(start)))
                    .all()
                    .get();
            Table table = cluster.catalog.table("flotilla.t");
            table.newDelete().deleteFromRowFilter(Expressions.alwaysTrue()).commit();
            append(table, "v", 0, start, start + 1, start + 1, RECORDS + 1, RECORDS + 99);
            append(table, "other", start + 2);
            assertThat(verify.get().differences())
                    .containsExactly(
                            new Difference("changed", 1, start + 2),
                            new Difference("doubled", 1, start + 1),
                            new Difference("extra", 2, RECORDS + 1),
                            new Difference("missing", 1, start + 3));

            cluster.set("t", "iceberg.table", "moved");
            cluster.createTopic("u", Map.of("iceberg.mode", "raw", "iceberg.table", "t"));
            assertThatThrownBy(new TableVerification(client, "u", (fraction, equal) -> {})::run)
                    .hasMessageContaining("another topic");
            TableCluster.await(
                    () -> assertThat(Health.of(ClusterInspector.inspect(client)).findings())
                            .anyMatch(finding -> finding.message().contains("of topic u is delayed")));

            var describeOnly = new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
                    new AccessControlEntry("User:*", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW));
            cluster.admin.createAcls(List.of(describeOnly)).all().get();
            TableCluster.await(() -> assertThatThrownBy(verify::get).hasMessageContaining("READ"));
            assertThat(ClusterInspector.inspect(client).tables())
                    .extracting(IcebergTable::topic)
                    .containsExactly("u");
        }
    }

    @Test
    void rowsOfDeletedAndCompactedRecordsAreNoDifference() {
        RangeComparison comparison = new RangeComparison(10, 14);
        LongStream.range(10, 14).forEach(offset -> comparison.row(offset, offset));
        comparison.skip(10, 11);
        comparison.record(13, row -> row == 13);
        comparison.record(14, row -> false);

        VerifyTableResponse result = comparison.result().build();
        assertThat(result.differences()).isEmpty();
        assertThat(List.of(result.equal(), result.compacted())).containsExactly(1L, 2L);
    }

    private static void append(Table table, String value, long... offsets) {
        try (TableWriter writer = new TableWriter(table, null, 16 << 20)) {
            for (long offset : offsets) {
                writer.write(
                        0,
                        new Record(offset, 5, null, Unpooled.copiedBuffer(value, StandardCharsets.UTF_8), List.of()));
            }
            AppendFiles append = table.newAppend();
            writer.finish().forEach(append::appendFile);
            append.commit();
        }
    }
}

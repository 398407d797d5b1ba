package io.flotilla.itests.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.FeatureBroker;
import io.flotilla.itests.harness.SharedCluster;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The registry, and a topic that validates records against it. */
@ExtendWith(SharedCluster.class)
final class SchemaSmokeTest {
    @Test
    void aValidatedTopicTakesOnlyRecordsWithARegisteredSchema(FeatureBroker broker) {
        Cli cli = broker.cli();
        cli.out("topic create validated -p 1 -c confluent.value.schema.validation=true");
        cli.reading("\"string\"").out("schema register validated-value - --type avro");

        cli.reading("\"anchor\"\n").out("produce validated --encode");

        assertThatThrownBy(() -> broker.clients().produce(new TopicPartition("validated", 0), "text"))
                .hasCauseInstanceOf(InvalidRecordException.class);
        assertThat(Clients.values(broker.clients().consumeAll("validated")))
                .singleElement()
                .asString()
                .startsWith("\0")
                .endsWith("anchor");
    }
}

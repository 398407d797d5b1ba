package io.flotilla.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.FakeKafka;
import io.flotilla.client.restore.SavedTopics;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ClusterFormatTest {
    @Test
    void aRestoreRefusesAClusterBelowFormat8() throws IOException {
        try (FakeKafka broker = new FakeKafka().supports("flotilla.version", 7);
                KafkaClient client = KafkaClient.connect(broker.bootstrap(), 30_000)) {
            assertThat(ClusterFormat.isFlotilla(client)).isTrue();
            assertThatThrownBy(() -> SavedTopics.read(client, null))
                    .hasMessageContainingAll("format version 8 or newer", "is at 7", "upgrades.md");
        }
    }

    @Test
    void acceptsFormat8() throws IOException {
        try (FakeKafka broker = new FakeKafka().supports("flotilla.version", 8);
                KafkaClient client = KafkaClient.connect(broker.bootstrap(), 30_000)) {
            assertThatCode(() -> ClusterFormat.require(client)).doesNotThrowAnyException();
        }
    }

    @Test
    void refusesKafka() throws IOException {
        try (FakeKafka broker = new FakeKafka();
                KafkaClient client = KafkaClient.connect(broker.bootstrap(), 30_000)) {
            assertThat(ClusterFormat.isFlotilla(client)).isFalse();
            assertThatThrownBy(() -> ClusterFormat.require(client)).hasMessageContaining("needs a Flotilla cluster");
        }
    }
}

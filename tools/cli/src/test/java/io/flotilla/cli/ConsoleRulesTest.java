package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class ConsoleRulesTest {
    private static final String RULES = """
            [{"match": "wide|<b>", "total-partitions": 3, "total-size": 1024}]""";

    @Test
    void thePageShowsEachRulesUse(@TempDir Path dir) throws Exception {
        try (ConsoleFixture fixture = new ConsoleFixture(dir, false);
                KafkaClient client = KafkaClient.connect(fixture.bootstrap().replace("PLAINTEXT://", ""), 60_000)) {
            Visitor visitor = fixture.visitor(fixture.startConsole(Map.of()));
            visitor.submit("/topics", "name=wide&partitions=4");
            assertThat(visitor.get("/topics").body()).contains("href=\"/topic-rules\"");
            assertThat(visitor.get("/topic-rules").body()).contains("No topic rules");

            var change = new Configs.Change(Map.of("topic.rules", RULES), List.of());
            new Configs(client).alter(Configs.Resource.ALL_BROKERS, "", change);

            assertThat(visitor.get("/topic-rules").body())
                    .contains("wide|&lt;b&gt;", "of 3<", ">over<", "of 1.0 KiB", "1 topic without a limit");
        }
    }
}

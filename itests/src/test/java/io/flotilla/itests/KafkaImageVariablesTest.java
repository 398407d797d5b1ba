package io.flotilla.itests;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import kafka.docker.KafkaDockerWrapper$;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.jdk.javaapi.CollectionConverters;

/** Random values of a variable, against the properties file that the wrapper in Kafka's image writes for them. */
@Tag("ci")
class KafkaImageVariablesTest {
    private static final String VARIABLE = "KAFKA_SSL_KEY_PASSWORD";
    private static final List<String> PIECES = List.of(
            "x",
            "n",
            "t",
            " ",
            "\t",
            "=",
            ":",
            "#",
            "!",
            "\"",
            ",",
            "\\",
            "\\\\",
            "\\\n",
            "\\\r\n",
            "\n",
            "\r",
            "\\u00e4",
            "\nnum.partitions=7\n");

    @Test
    void aVariableMeansWhatItMeansToKafkasImage(@TempDir Path dir) throws IOException {
        Path empty = Files.createFile(dir.resolve("empty.properties"));
        int changed = 0;
        for (int seed = 0; seed < 400; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            String text = random.ints(random.nextInt(8), 0, PIECES.size())
                    .mapToObj(PIECES::get)
                    .collect(Collectors.joining("", "hush", ""));
            Map<String, String> environment = Map.of(VARIABLE, text);
            KafkaDockerWrapper$.MODULE$.prepareServerConfigs(
                    dir,
                    dir.resolve("none"),
                    dir,
                    scala.collection.immutable.Map.from(CollectionConverters.asScala(environment)));
            Path written = dir.resolve("server.properties");
            Properties kafka = Utils.loadProps(written.toString());
            Files.delete(written);
            String expected = kafka.getProperty("ssl.key.password").trim();

            BrokerConfig config = BrokerConfig.loadInContainer(empty, environment, Map.of(), "/data");

            assertThat(config.explicit()).as("seed %d", seed).containsEntry("ssl.key.password", expected);
            assertThat(config.explicit().get("num.partitions"))
                    .as("seed %d", seed)
                    .isEqualTo(kafka.getProperty("num.partitions"));
            String warning = config.warning().orElse("");
            boolean differs = !expected.equals(text.trim());
            assertThat(warning.contains(VARIABLE))
                    .as("seed %d: a warning", seed)
                    .isEqualTo(differs);
            assertThat(warning).doesNotContain("hush");
            changed += differs ? 1 : 0;
        }
        assertThat(changed).isBetween(100, 350);
    }
}

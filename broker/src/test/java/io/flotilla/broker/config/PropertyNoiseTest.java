package io.flotilla.broker.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.PropertyFile;
import io.flotilla.broker.config.read.UnreadableFileException;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Whatever a properties file holds, reading it yields a configuration or a list of problems. */
class PropertyNoiseTest {
    private static final String FILE = "server.properties";
    private static final String MINIMAL = "node.id=1\nlog.dirs=/data\nlisteners=PLAINTEXT://127.0.0.1:9092\n";
    private static final List<String> PIECES = List.of(
            "",
            "0",
            "-1",
            "1",
            "2147483648",
            "9223372036854775807",
            "1e999",
            "NaN",
            "true",
            ",",
            ":",
            "://",
            "@",
            "=",
            ";",
            "\"",
            "[",
            "]",
            "/",
            "\\",
            "\\u00",
            "\\u0000",
            "\n",
            " ",
            "é",
            "PLAINTEXT",
            "127.0.0.1",
            "RULE:",
            "(");

    @Test
    void noisyValuesAreReadOrRefused() {
        SplittableRandom random = new SplittableRandom(Long.getLong("flotilla.seed", 1));
        int read = 0;
        int refused = 0;
        for (Property<?> property : BrokerProperties.all().values()) {
            for (int i = 0; i < 8; i++) {
                StringBuilder value =
                        new StringBuilder(i % 2 == 0 ? "" : Objects.requireNonNullElse(property.defaultText(), ""));
                for (int pieces = 1 + random.nextInt(3); pieces > 0; pieces--) {
                    value.insert(random.nextInt(value.length() + 1), PIECES.get(random.nextInt(PIECES.size())));
                }
                if (isRead(MINIMAL + property.name() + "=" + value)) {
                    read++;
                } else {
                    refused++;
                }
            }
        }
        assertThat(read).isGreaterThan(100);
        assertThat(refused).isGreaterThan(100);
    }

    private static boolean isRead(String text) {
        try {
            List<PropertyFile.Entry> entries = PropertyFile.parse(text.getBytes(UTF_8), FILE);
            return new ConfigReader(FILE).file(entries).finish() != null;
        } catch (ConfigException e) {
            assertThat(e.problems()).as(text).isNotEmpty();
            return false;
        } catch (UnreadableFileException e) {
            assertThat(e).as(text).hasMessageContaining(FILE);
            return false;
        } catch (RuntimeException e) {
            throw new AssertionError("Reading this file threw:\n" + text, e);
        }
    }
}

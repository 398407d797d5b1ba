package io.flotilla.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every handler must say which rights it needs. */
class AccessDeclaredTest {
    @TempDir
    Path data;

    @Test
    void everyHandlerOfABrokerDeclaresItsAccess() throws StartException {
        Broker broker = Broker.start(BrokerConfig.of(Map.of(
                "node.id",
                "1",
                "listeners",
                "PLAINTEXT://127.0.0.1:0",
                "metrics.listener",
                "127.0.0.1:0",
                "log.dirs",
                data.toString())));
        try {
            assertThat(broker.handlers().undeclared())
                    .as("APIs whose handler does not override access()")
                    .isEmpty();
        } finally {
            broker.shutdown();
        }
    }
}

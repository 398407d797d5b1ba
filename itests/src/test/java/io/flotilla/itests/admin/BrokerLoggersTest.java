package io.flotilla.itests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.SharedCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka's admin client on the log levels of brokers. */
@ExtendWith(SharedCluster.class)
final class BrokerLoggersTest {
    private static final String PACKAGE = "io.flotilla.broker.api.admin";
    private static final String CLASS = PACKAGE + ".BrokerLoggers";

    @Test
    void eachBrokerChangesOnlyItsOwnLevels(Clients clients) throws Exception {
        try (Admin admin = clients.admin()) {
            assertThat(describe(admin, 1, "root"))
                    .returns("INFO", ConfigEntry::value)
                    .returns(ConfigEntry.ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG, ConfigEntry::source);
            // Two of the three do not lead the metadata.
            for (int broker = 1; broker <= 3; broker++) {
                String level = List.of("DEBUG", "ERROR", "FATAL").get(broker - 1);
                alter(admin, broker, false, change(OpType.SET, PACKAGE, level));
                assertThat(describe(admin, broker, CLASS).value()).isEqualTo(level);
                assertThat(describe(admin, broker % 3 + 1, CLASS).value()).isEqualTo("INFO");

                alter(admin, broker, false, change(OpType.DELETE, PACKAGE, null));
                assertThat(describe(admin, broker, CLASS).value()).isEqualTo("INFO");
            }
        }
    }

    @Test
    void aRefusedOrOnlyValidatedRequestChangesNothing(Clients clients) throws Exception {
        AlterConfigOp valid = change(OpType.SET, CLASS, "DEBUG");
        try (Admin admin = clients.admin()) {
            alter(admin, 1, true, valid);
            assertThatThrownBy(() -> alter(admin, 1, false, valid, change(OpType.SET, "kafka.server", "DEBUG")))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining("'kafka.server' does not exist");
            assertThatThrownBy(() -> alter(admin, 1, false, valid, change(OpType.SET, "root", "LOUD")))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining("TRACE, DEBUG");
            assertThatThrownBy(() -> alter(admin, 1, false, valid, change(OpType.DELETE, "root", null)))
                    .isInstanceOf(InvalidRequestException.class);
            assertThatThrownBy(() -> alter(admin, 1, false, valid, change(OpType.APPEND, "root", "INFO")))
                    .isInstanceOf(InvalidRequestException.class);

            assertThat(describe(admin, 1, CLASS).value()).isEqualTo("INFO");
        }
    }

    private static AlterConfigOp change(OpType operation, String logger, String level) {
        return new AlterConfigOp(new ConfigEntry(logger, level), operation);
    }

    private static void alter(Admin admin, int broker, boolean validateOnly, AlterConfigOp... changes)
            throws Exception {
        Clients.get(admin.incrementalAlterConfigs(
                        Map.of(loggers(broker), List.of(changes)), new AlterConfigsOptions().validateOnly(validateOnly))
                .all());
    }

    private static ConfigEntry describe(Admin admin, int broker, String logger) throws Exception {
        return Clients.get(admin.describeConfigs(List.of(loggers(broker))).all())
                .get(loggers(broker))
                .get(logger);
    }

    private static ConfigResource loggers(int broker) {
        return new ConfigResource(ConfigResource.Type.BROKER_LOGGER, String.valueOf(broker));
    }
}

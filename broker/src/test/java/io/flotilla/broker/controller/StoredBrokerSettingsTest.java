package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.controller.rules.ConfigRules;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StoredBrokerSettingsTest {
    @Test
    void aKerberosRuleCannotBeSetButOneThatAnOlderReleaseStoredBlocksNothing() {
        SortedMap<String, String> stored = new TreeMap<>(Map.of("sasl.kerberos.principal.to.local.rules", "DEFAULT"));
        SortedMap<String, String> more = new TreeMap<>(stored);
        more.put("log.retention.ms", "60000");

        assertThatCode(() -> new ConfigRules().checkBroker(stored, more, false)).doesNotThrowAnyException();
        assertThatThrownBy(() -> new ConfigRules().checkBroker(new TreeMap<>(), more, false))
                .hasMessageContaining("sasl.kerberos.principal.to.local.rules cannot be changed");
    }

    @ParameterizedTest
    @CsvSource({
        "max.connections.per.ip.overrides, 10.0.0.0/8:5",
        "max.connections.per.ip.overrides, gateway",
        "listener.name.outside.max.connections, 0",
        "listener.name.outside.max.connection.creation.rate, 0",
        "remote.log.manager.copy.max.bytes.per.second, 0",
        "remote.log.manager.fetch.max.bytes.per.second, -1"
    })
    void aBadLimitIsRefusedButAStoredOneStopsNoBrokerChangeOrRestore(String name, String value) {
        SortedMap<String, String> none = new TreeMap<>();
        SortedMap<String, String> stored = new TreeMap<>(Map.of(name, value));
        Property<?> property = BrokerSettings.find(name);

        assertThatThrownBy(() -> new ConfigRules().checkBroker(none, stored, false))
                .hasMessageContaining(name);
        assertThatCode(() -> new ConfigRules().checkBroker(stored, stored, false))
                .doesNotThrowAnyException();
        assertThatCode(() -> new ConfigRules().checkBroker(none, stored, true)).doesNotThrowAnyException();
        Object applied = new ConfigLayers(none, stored, none).value(property);
        assertThat(applied).isEqualTo(property.defaultValue());
    }

    @Test
    void limitsThatAdmitNoHostAreRefused() {
        SortedMap<String, String> none = new TreeMap<>();
        SortedMap<String, String> closed = new TreeMap<>(Map.of("max.connections.per.ip", "0"));
        SortedMap<String, String> gateway = new TreeMap<>(Map.of("max.connections.per.ip.overrides", "10.0.0.7:9"));

        assertThatThrownBy(() -> ConfigRules.checkHostLimits(new ConfigLayers(none, closed, none)))
                .hasMessageContaining("would block every client");
        assertThatCode(() -> ConfigRules.checkHostLimits(new ConfigLayers(none, closed, gateway)))
                .doesNotThrowAnyException();
    }
}

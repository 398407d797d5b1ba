package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.controller.rules.ConfigRules;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class StoredBrokerSettingsTest {
    @Test
    void aKerberosRuleCannotBeSetButOneThatAnOlderReleaseStoredBlocksNothing() {
        SortedMap<String, String> stored = new TreeMap<>(Map.of("sasl.kerberos.principal.to.local.rules", "DEFAULT"));
        SortedMap<String, String> more = new TreeMap<>(stored);
        more.put("log.retention.ms", "60000");

        assertThatCode(() -> new ConfigRules().checkBroker(stored, more)).doesNotThrowAnyException();
        assertThatThrownBy(() -> new ConfigRules().checkBroker(new TreeMap<>(), more))
                .hasMessageContaining("sasl.kerberos.principal.to.local.rules cannot be changed");
    }
}

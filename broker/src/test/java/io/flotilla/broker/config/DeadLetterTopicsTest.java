package io.flotilla.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DeadLetterTopicsTest {
    private static final Map<String, String> ACLS = Map.of("authorizer.class.name", AuthorizerProperties.STANDARD);

    private static String problem(String topic, Map<String, String> properties, int format) {
        var layers = new ConfigLayers(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(properties));
        return DeadLetterTopics.problem(topic, null, layers, format);
    }

    @Test
    void aBuiltInTopicWaitsUntilEveryBrokerProtectsIt() {
        assertThat(problem("__dlq.jobs..workers", ACLS, 8)).contains("finish the upgrade");
        assertThat(problem("__dlq.jobs..workers", ACLS, 9)).isNull();
    }

    @Test
    void aclsReplaceTheDefaultPrefix() {
        assertThat(problem("sales.dlq", ACLS, 8)).isNull();
        assertThat(problem("sales.dlq", Map.of(), 8)).contains("'dlq.'");
        assertThat(problem("dlq.sales", Map.of(), 8)).isNull();
    }
}

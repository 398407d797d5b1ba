package io.flotilla.itests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.TopicNames;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FloodTest {
    @Test
    void everyPoolThatClientsOfAPlainClusterReachHasAFlood() {
        assertThat(Pool.values())
                .filteredOn(pool -> Flood.filling(pool).isEmpty())
                .containsOnly(Pool.LOGINS, Pool.MIRRORS, Pool.ICEBERG, Pool.REDRIVES);
    }

    @Test
    void everyTopicOfStoredStateHasAFlood() throws IllegalAccessException {
        List<String> topics = new ArrayList<>();
        for (Field constant : TopicNames.class.getFields()) {
            if (constant.get(null) instanceof String topic) {
                topics.add(topic);
            }
        }
        assertThat(Flood.byStateTopic()).containsOnlyKeys(topics);
    }
}

package io.flotilla.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateTopicsTest {
    @Test
    void connectsTopicsAreKnownByTheirNamesOrTheirSiblings() {
        List<String> state =
                List.of("connect-cluster-configs", "dbz_configs", "dbz_offsets", "my-connect-offset-storage");
        List<String> all = new ArrayList<>(state);
        all.addAll(List.of("dbz_statuses", "app-config", "app-status", "connection-config", "connect-lines"));
        assertThat(StateTopics.ofConnect(all)).isEqualTo(state);
    }
}

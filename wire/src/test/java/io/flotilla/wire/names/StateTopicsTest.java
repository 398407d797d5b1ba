package io.flotilla.wire.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateTopicsTest {
    @Test
    void connectsTopicsAreKnownByTheirNamesOrTheirSiblings() {
        List<String> state =
                List.of("connect-cluster-configs", "dbz_configs", "dbz_offsets", "my-connect-offset-storage");
        List<String> all = new ArrayList<>(state);
        all.addAll(List.of("dbz_statuses", "app-config", "app-status", "connection-config", "connect-lines"));
        assertThat(StateTopics.ofConnect(all)).isEqualTo(state);
        assertThat(StateTopics.owners(all).keySet())
                .containsAll(state)
                .contains("dbz_statuses")
                .hasSize(5);
    }

    @ParameterizedTest
    @CsvSource({
        "app-KSTREAM-AGGREGATE-STATE-STORE-0000000001-changelog, true, false",
        "my-app-totals-changelog, true, false",
        "app-join-subscription-store-changelog, true, false",
        "app-KSTREAM-KEY-SELECT-0000000002-repartition, true, true",
        "app-join-subscription-registration-topic, true, true",
        "app-join-subscription-response-topic, true, true",
        "app-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic, true, true",
        "app-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic, true, true",
        "orders-repartition, true, true",
        "mm2-offset-syncs.west.internal, true, false",
        "product-changelog, false, false",
        "app-totals-changelog-copy, false, false",
        "orders.internal, false, false"
    })
    void namesTellWhoseTopicItIsAndWhoPurgesIt(String topic, boolean owned, boolean purged) {
        assertThat(StateTopics.owners(List.of(topic)).containsKey(topic)).isEqualTo(owned);
        assertThat(StateTopics.isPurgedByStreams(topic)).isEqualTo(purged);
    }
}

package io.flotilla.sim.workloads;

import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Requests that set values of a topic, a group or all brokers. */
@NullMarked
public final class ConfigRequests {
    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;
    private static final byte GROUP = 32;

    private ConfigRequests() {}

    public static IncrementalAlterConfigsRequest topic(String name, Map<String, String> values) {
        return setting(TOPIC, name, values);
    }

    public static IncrementalAlterConfigsRequest group(String name, Map<String, String> values) {
        return setting(GROUP, name, values);
    }

    public static IncrementalAlterConfigsRequest allBrokers(Map<String, String> values) {
        return setting(BROKER, "", values);
    }

    private static IncrementalAlterConfigsRequest setting(byte type, String name, Map<String, String> values) {
        return IncrementalAlterConfigsRequest.builder()
                .resources(List.of(IncrementalAlterConfigsRequest.Resource.builder()
                        .resourceType(type)
                        .resourceName(name)
                        .configs(new TreeMap<>(values)
                                .entrySet().stream()
                                        .map(value -> IncrementalAlterConfigsRequest.Config.builder()
                                                .name(value.getKey())
                                                .value(value.getValue())
                                                .build())
                                        .toList())
                        .build()))
                .build();
    }
}

package io.flotilla.broker.controller;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.RegisterBrokerRequest;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Requests about settings, to a controller of three brokers with every service. Each returns why it is refused, or null. */
abstract class SettingRequests {
    static final String CLUSTER = "";
    static final int SET = 0;
    static final int DELETE = 1;
    static final int SUBTRACT = 3;

    final Controllers controller = Controllers.withBrokers(
            3, Map.of("remote.log.storage.system.enable", "true", "remote.storage.url", "file:///store"));
    boolean validateOnly;

    SettingRequests() {
        for (int id = 0; id < 3; id++) {
            var request = RegisterBrokerRequest.builder()
                    .brokerId(id)
                    .incarnation(100)
                    .clusterId(null)
                    .host("host-" + id)
                    .port(9092)
                    .features(FeatureSupport.ofThisRelease(true)
                            .servingSchemas()
                            .writingTables()
                            .toList(RegisterBrokerRequest.Feature::new))
                    .holdsLevels(true)
                    .build();
            controller.run(machine -> machine.registerBroker(request));
        }
    }

    final void reach(int format) {
        var levels = FeatureLevels.INITIAL.with(Map.of(Feature.FORMAT, format)).toRecord();
        controller.run(machine -> new Outcome<>(List.of(RecordType.encode(levels)), levels));
    }

    static CreateTopicsRequest.Topic topic(String name, int partitions, int factor, String... settings) {
        return new CreateTopicsRequest.Topic(
                name, partitions, (short) factor, List.of(), pairs(settings, CreateTopicsRequest.Config::new));
    }

    final String create(String name, String... settings) {
        return create(topic(name, 1, 3, settings));
    }

    final String create(CreateTopicsRequest.Topic topic) {
        var request = new CreateTopicsRequest(List.of(topic), 0, validateOnly);
        return controller
                .run(machine -> machine.createTopics(request))
                .topics()
                .get(0)
                .errorMessage();
    }

    final String replace(String name, String... settings) {
        var resource =
                new AlterConfigsRequest.Resource(type(name), name, pairs(settings, AlterConfigsRequest.Config::new));
        var request = new AlterConfigsRequest(List.of(resource), validateOnly);
        return controller
                .run(machine -> machine.alterConfigs(request))
                .responses()
                .get(0)
                .errorMessage();
    }

    final String alter(String name, int operation, String key, String value) {
        var config = new IncrementalAlterConfigsRequest.Config(key, (byte) operation, value);
        var resource = new IncrementalAlterConfigsRequest.Resource(type(name), name, List.of(config));
        var request = new IncrementalAlterConfigsRequest(List.of(resource), validateOnly);
        return controller
                .run(machine -> machine.alterConfigs(request))
                .responses()
                .get(0)
                .errorMessage();
    }

    final Map<String, String> stored(String name) {
        return name.equals(CLUSTER)
                ? controller.image().clusterConfigs()
                : controller.image().topic(name).configs();
    }

    private static byte type(String name) {
        return name.matches("\\d*") ? ConfigResource.BROKER : ConfigResource.TOPIC;
    }

    private static <T> List<T> pairs(String[] settings, BiFunction<String, String, T> pair) {
        return Stream.of(settings)
                .map(setting -> setting.split("=", 2))
                .map(parts -> pair.apply(parts[0], parts[1]))
                .toList();
    }
}

package io.flotilla.broker.controller.rules;

import io.flotilla.broker.config.SettingScope;
import io.flotilla.broker.config.properties.BalanceProperties;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.LeaderPreference;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.IgnoredSettings;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.wire.format.FormatGate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The values that one request sets or changes on one resource, after {@link ConfigRules} has accepted them. */
@NullMarked
public final class NewSettings {
    private static final Logger LOG = LoggerFactory.getLogger(NewSettings.class);

    private final ConfigResource resource;
    private final SortedMap<String, String> values = new TreeMap<>();

    public NewSettings(ConfigResource resource, Map<String, String> before, Map<String, String> after) {
        this.resource = resource;
        values.putAll(after);
        values.entrySet().removeAll(before.entrySet());
    }

    /** Throws {@link Refusal} if a broker that the cluster may still run could not read a value. */
    public void requireReadable(FeatureLevels features) {
        if (resource.type() != ConfigResource.CLIENT_METRICS) {
            for (String name : values.keySet()) {
                scope().find(name)
                        .flatMap(Property::gate)
                        .ifPresent(gate -> Refusal.unlessFormat(name, gate, features));
            }
        }
        Property<Integer> perIp = BrokerProperties.MAX_CONNECTIONS_PER_IP;
        if (scope() == SettingScope.BROKER && perIp.valueIn(values) == 0) {
            Refusal.unlessFormat(perIp + "=0", FormatGate.ZERO_CONNECTIONS_PER_IP, features);
        }
    }

    /** Logs a warning if a leader preference names racks without a broker. It is no error, since their brokers may join later. */
    public void warnOfUnknownRacks(Collection<BrokerInfo> brokers) {
        String name = resource.type() == ConfigResource.TOPIC
                ? TopicProperties.LEADERS_PREFERENCE.name()
                : BalanceProperties.LEADERS_PREFERENCE.name();
        String value = values.get(name);
        if (value == null) {
            return;
        }
        List<String> unknown = new ArrayList<>(LeaderPreference.parse(value).racks());
        brokers.forEach(broker -> unknown.remove(broker.rack()));
        if (!unknown.isEmpty()) {
            LOG.warn(
                    "{}: {} names the racks {}, which no broker has as its broker.rack",
                    subject(resource),
                    name,
                    unknown);
        }
    }

    /** Logs one warning that names the values without effect, if there are any. */
    public void warnOfIgnored() {
        if (resource.type() == ConfigResource.GROUP || resource.type() == ConfigResource.CLIENT_METRICS) {
            return;
        }
        IgnoredSettings ignored = new IgnoredSettings();
        for (String name : values.keySet()) {
            scope().whyIgnored(name).ifPresent(reason -> ignored.add(name, reason));
        }
        ignored.warning().ifPresent(warning -> LOG.warn("{}: {}", subject(resource), warning));
    }

    private SettingScope scope() {
        return switch (resource.type()) {
            case ConfigResource.TOPIC -> SettingScope.TOPIC;
            case ConfigResource.GROUP -> SettingScope.GROUP;
            default -> SettingScope.BROKER;
        };
    }

    static String subject(ConfigResource resource) {
        if (resource.type() == ConfigResource.TOPIC) {
            return "Topic " + resource.name();
        }
        return resource.isAllBrokers() ? "All brokers" : "Broker " + resource.brokerId();
    }
}

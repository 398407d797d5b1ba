package io.flotilla.broker.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.GroupKey;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.properties.RetentionHold;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.properties.UnlistedTopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.PropertyFile;
import io.flotilla.broker.config.read.UnreadableFileException;
import io.flotilla.fuzz.Fuzz;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A properties file yields a configuration or a {@link ConfigException}; a topic's or group's setting is refused, or can be used. */
public final class PropertiesFuzzer {
    private static final String FILE = "server.properties";
    private static final String MINIMAL = "node.id=1\nlog.dirs=/data\nlisteners=PLAINTEXT://127.0.0.1:9092\n";
    private static final ConfigLayers DEFAULTS = new ConfigLayers(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    private PropertiesFuzzer() {}

    /** Returns a file for each property, one with a link that uses OAuth, one for Azure, and one with several listeners. */
    public static List<byte[]> seeds() {
        List<String> files = new ArrayList<>();
        BrokerProperties.all().values().forEach(property -> files.add(MINIMAL + line(property)));
        TopicProperties.all().values().forEach(topic -> files.add(line(topic.property())));
        GroupKeys.all().values().forEach(key -> files.add(line(key.property())));
        UnlistedTopicProperties.OF_KAFKA_3.forEach(topic -> files.add(line(topic.property())));
        files.add(MINIMAL + """
                mirror.link.old.bootstrap.servers=127.0.0.1:9093
                mirror.link.old.security.protocol=SASL_PLAINTEXT
                mirror.link.old.sasl.mechanism=OAUTHBEARER
                mirror.link.old.sasl.oauthbearer.token.endpoint.url=https://127.0.0.1/token
                mirror.link.old.sasl.oauthbearer.client.credentials.client.id=a
                mirror.link.old.sasl.oauthbearer.client.credentials.client.secret=b
                """);
        files.add(MINIMAL + """
                remote.log.storage.system.enable=true
                remote.storage.url=azure://account/container/prefix
                remote.storage.azure.endpoint=http://127.0.0.1:10000/account
                """);
        files.add("""
                node.id=1
                log.dirs=/a,\\
                  /b
                controller.quorum.voters=1@127.0.0.1:9093,2@[::1]:9094
                listeners=IN://127.0.0.1:9093,OUT://127.0.0.1:9092
                advertised.listeners=IN://127.0.0.1:9093,OUT://localhost:9092
                listener.security.protocol.map=IN:PLAINTEXT,OUT:SASL_PLAINTEXT
                inter.broker.listener.name=IN
                inter.broker.secret=0123456789abcdef
                listener.name.out.sasl.enabled.mechanisms=PLAIN
                listener.name.out.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_a="b";
                listener.name.out.proxy.protocol.trusted.proxies=127.0.0.0/8,::1
                ssl.principal.mapping.rules=RULE:^CN=(.*?),.*$/$1/L,DEFAULT
                super.users=User:a;User:b
                """);
        return files.stream().map(file -> file.getBytes(UTF_8)).toList();
    }

    private static String line(Property<?> property) {
        return property.name() + "=" + Objects.requireNonNullElse(property.defaultText(), "a") + "\n";
    }

    public static void fuzzerTestOneInput(byte[] input) {
        try {
            List<PropertyFile.Entry> entries = PropertyFile.parse(input, FILE);
            entries.forEach(PropertiesFuzzer::parseAsTopicSetting);
            entries.forEach(PropertiesFuzzer::parseAsGroupSetting);
            new ConfigReader(FILE).file(entries).finish();
        } catch (ConfigException | UnreadableFileException expected) {
            // The two ways to refuse a file.
        }
    }

    private static void parseAsTopicSetting(PropertyFile.Entry entry) {
        TopicProperty<?> topic = TopicProperties.find(entry.name());
        try {
            if (topic != null) {
                topic.property().parse(entry.value());
            }
        } catch (IllegalArgumentException expected) {
            // The one way to refuse a value.
            return;
        }
        IcebergTopic iceberg = IcebergTopic.of(Map.of(entry.name(), entry.value()));
        Fuzz.check(iceberg.tableName("topic", "default").matches("[^.].*\\.[^.]+"), "the table has no valid name");
        Fuzz.check(
                !RetentionHold.of(Map.of(entry.name(), entry.value())).groups().contains(""), "a holder has no name");
    }

    private static void parseAsGroupSetting(PropertyFile.Entry entry) {
        GroupKey<?> key = GroupKeys.find(entry.name());
        if (key != null && key.problem(entry.value(), DEFAULTS).isEmpty()) {
            Object inEffect = key.value(Map.of(key.name(), entry.value()), DEFAULTS);
            Fuzz.check(Objects.equals(inEffect, key.property().parse(entry.value())), "another value is in effect");
        }
    }
}

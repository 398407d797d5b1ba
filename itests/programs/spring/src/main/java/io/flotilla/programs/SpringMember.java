package io.flotilla.programs;

import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;

/** A listener container that prints what it reads. */
public final class SpringMember {
    /** Arguments: bootstrap servers, topic, group. */
    public static void main(String[] arguments) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", arguments[0], "group.id", arguments[2], "auto.offset.reset", "earliest");
        var consumers = new DefaultKafkaConsumerFactory<>(settings, new StringDeserializer(), new StringDeserializer());
        var properties = new ContainerProperties(arguments[1]);
        MessageListener<String, String> listener = record -> System.out.println("read " + record.value());
        properties.setMessageListener(listener);
        new KafkaMessageListenerContainer<>(consumers, properties).start();
    }
}

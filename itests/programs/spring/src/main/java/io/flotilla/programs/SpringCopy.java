package io.flotilla.programs;

import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.transaction.KafkaTransactionManager;

/** The steps of the test class TransactionalCopy as a Spring application. A listener that throws causes the abort. */
@EnableKafka
@Configuration(proxyBeanMethods = false)
public class SpringCopy {
    private static final int RECORDS = 30;

    /** Argument: a file of client properties. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Map<String, Object> settings = new HashMap<>();
        PropertiesLoaderUtils.loadProperties(new FileSystemResource(arguments[0]))
                .forEach((name, value) -> settings.put((String) name, value));
        try (var context = new AnnotationConfigApplicationContext()) {
            context.registerBean(Connection.class, () -> new Connection(settings));
            context.register(SpringCopy.class, Listeners.class);
            context.refresh();
            Listeners listeners = context.getBean(Listeners.class);
            for (int i = 0; i < RECORDS; i++) {
                listeners.template.send("spring-in", "key" + i, "value" + i).join();
            }
            if (!listeners.unprinted.await(60, TimeUnit.SECONDS)) {
                throw new IllegalStateException(listeners.unprinted.getCount() + " records did not arrive");
            }
        }
    }

    @Bean
    KafkaAdmin admin(Connection connection) {
        return new KafkaAdmin(connection.settings());
    }

    @Bean
    KafkaAdmin.NewTopics topics() {
        return new KafkaAdmin.NewTopics(
                TopicBuilder.name("spring-in").partitions(3).build(),
                TopicBuilder.name("spring-out").partitions(3).build());
    }

    @Bean
    ProducerFactory<String, String> producers(Connection connection) {
        var producers =
                new DefaultKafkaProducerFactory<>(connection.settings(), new StringSerializer(), new StringSerializer());
        producers.setTransactionIdPrefix("spring-");
        return producers;
    }

    @Bean
    KafkaTemplate<String, String> template(ProducerFactory<String, String> producers) {
        var template = new KafkaTemplate<>(producers);
        template.setAllowNonTransactional(true);
        return template;
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(
            Connection connection, ProducerFactory<String, String> producers) {
        Map<String, Object> settings = new HashMap<>(connection.settings());
        settings.put("auto.offset.reset", "earliest");
        settings.put("isolation.level", "read_committed");
        var containers = new ConcurrentKafkaListenerContainerFactory<String, String>();
        containers.setConsumerFactory(
                new DefaultKafkaConsumerFactory<>(settings, StringDeserializer::new, StringDeserializer::new));
        containers.getContainerProperties().setKafkaAwareTransactionManager(new KafkaTransactionManager<>(producers));
        return containers;
    }

    record Connection(Map<String, Object> settings) {}

    /** The container runs each call in a transaction, which includes the record's offset. */
    static class Listeners {
        private final KafkaTemplate<String, String> template;
        private final AtomicBoolean failed = new AtomicBoolean();
        private final CountDownLatch unprinted = new CountDownLatch(RECORDS);

        Listeners(KafkaTemplate<String, String> template) {
            this.template = template;
        }

        @KafkaListener(topics = "spring-in", groupId = "spring")
        void copy(String value) {
            if (value.equals("value7") && !failed.getAndSet(true)) {
                template.send("spring-out", "aborted").join();
                throw new IllegalStateException("fails once, to roll the transaction back");
            }
            template.send("spring-out", value, value.toUpperCase(Locale.ROOT));
        }

        @KafkaListener(topics = "spring-out", groupId = "spring-printer")
        void print(String value) {
            System.out.println(value);
            unprinted.countDown();
        }
    }
}

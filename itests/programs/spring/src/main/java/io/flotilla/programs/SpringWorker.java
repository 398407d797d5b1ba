package io.flotilla.programs;

import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.kafka.core.DefaultShareConsumerFactory;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.listener.ShareKafkaMessageListenerContainer;

/** A share listener with Spring's defaults, which prints each job. */
public final class SpringWorker {
    /** Arguments: bootstrap servers, topic, group, how many jobs to take, and whether the listener throws. */
    public static void main(String[] arguments) throws InterruptedException {
        var consumers = new DefaultShareConsumerFactory<String, String>(Map.of(
                "bootstrap.servers", arguments[0],
                "key.deserializer", StringDeserializer.class,
                "value.deserializer", StringDeserializer.class));
        var remaining = new CountDownLatch(Integer.parseInt(arguments[3]));
        MessageListener<String, String> listener = job -> {
            System.out.println("got " + job.value());
            remaining.countDown();
            if (Boolean.parseBoolean(arguments[4])) {
                throw new IllegalStateException("the database is down");
            }
        };
        var properties = new ContainerProperties(arguments[1]);
        properties.setGroupId(arguments[2]);
        properties.setMessageListener(listener);
        var container = new ShareKafkaMessageListenerContainer<>(consumers, properties);
        container.setBeanName(arguments[2]);
        container.start();
        remaining.await();
        // Its thread acknowledges the last jobs and closes the consumer, which ends the program.
        container.stop();
    }
}

package com.example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.messaging.handler.annotation.SendTo;

/** The application under test: it answers each order with a shipment. */
@SpringBootApplication
public class ShippingApplication {
    public static void main(String[] arguments) {
        SpringApplication.run(ShippingApplication.class, arguments);
    }

    @KafkaListener(topics = "orders", groupId = "shipping", properties = "auto.offset.reset=earliest")
    @SendTo("shipments")
    public String ship(String order) {
        return "shipped " + order;
    }
}

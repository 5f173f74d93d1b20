package com.example;

import io.pharos.spring.DeclaredGroup;
import io.pharos.spring.DeclaredTopic;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableAsync;

/** Starts the application. The starter connects to the servers that {@code application.properties} names. */
@SpringBootApplication
@EnableAsync
public class OrdersApplication {
    public static void main(String[] arguments) {
        SpringApplication.run(OrdersApplication.class, arguments);
    }

    @Bean
    DeclaredTopic ordersTopic() {
        return DeclaredTopic.named("orders").withAttribute("dedup.window", "10m");
    }

    @Bean
    DeclaredTopic shipmentsTopic() {
        return DeclaredTopic.named("shipments").withQueues(1);
    }

    @Bean
    DeclaredGroup trackingGroup() {
        return DeclaredGroup.named("tracking").withMaxRetries(32);
    }
}

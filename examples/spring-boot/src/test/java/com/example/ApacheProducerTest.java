package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Test;

class ApacheProducerTest extends WithPharos {
    @Test
    void orderFromApachesClientIsShipped() throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("checkout");
        producer.setNamesrvAddr(servers.nameServer());
        producer.setMqClientApiTimeout(60_000);
        producer.start();
        try {
            producer.send(new Message("orders", "{\"id\":\"order-2\"}".getBytes(UTF_8)), 60_000);
        } finally {
            producer.shutdown();
        }

        await().atMost(TIMEOUT).until(() -> shipping.shipped().contains("order-2"));
    }
}

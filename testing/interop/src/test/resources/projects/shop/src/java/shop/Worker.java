package shop;

import io.pharos.client.message.ReceivedMessage;
import io.pharos.spring.PharosListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

@SpringBootApplication
public class Worker {
    public static void main(String[] args) {
        SpringApplication.run(Worker.class, args);
    }

    @PharosListener(topics = "orders", group = "${worker}-pull")
    void pull(Order order, ReceivedMessage message) {
        if (message.retries() == 0) {
            throw new IllegalStateException("a retry needs no further right");
        }
        System.out.println("pulled " + order);
    }

    @PharosListener(topics = "orders", group = "${worker}-pop", pop = true)
    void pop(Order order) {
        System.out.println("popped " + order);
    }
}

package com.example;

import com.example.Orders.Order;
import io.pharos.client.consumer.Acknowledgment;
import io.pharos.spring.PharosListener;
import io.pharos.spring.PharosListenerRegistry;
import jakarta.validation.Valid;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.scheduling.annotation.Async;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Turns orders into shipments, and keeps a list of the shipped orders. */
@RestController
class Shipping {
    private final Set<String> shipped = new ConcurrentSkipListSet<>();
    private final PharosListenerRegistry listeners;

    record Shipment(String order, String carrier) {}

    Shipping(PharosListenerRegistry listeners) {
        this.listeners = listeners;
    }

    @PharosListener(topics = "orders", group = "shipping", timeout = "30s", retryDelay = "5s", maxRetryDelay = "5m")
    @SendTo("shipments")
    Shipment ship(@Payload @Valid Order order, @Header(name = "carrier", defaultValue = "post") String carrier) {
        return new Shipment(order.id(), carrier);
    }

    /** The work runs on Spring's task executor, so the method acknowledges each batch itself. */
    @PharosListener(topics = "shipments", group = "tracking", batch = true, pop = true)
    @Async
    void track(List<Message<Shipment>> shipments, Acknowledgment acknowledgment) {
        shipments.forEach(shipment -> shipped.add(shipment.getPayload().order()));
        acknowledgment.acknowledge();
    }

    @GetMapping("/shipped")
    List<String> shipped() {
        return List.copyOf(shipped);
    }

    @PostMapping("/shipping/pause")
    void pause() {
        listeners.pause("shipping");
    }

    @PostMapping("/shipping/resume")
    void resume() {
        listeners.resume("shipping");
    }
}

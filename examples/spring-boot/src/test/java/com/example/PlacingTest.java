package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.spring.PharosTemplate;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;

class PlacingTest extends WithPharos {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";

    @Autowired
    PharosTemplate pharos;

    @Value("${local.server.port}")
    int port;

    private HttpResponse<String> call(String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .header("traceparent", "00-" + TRACE + "-b7ad6b7169203331-01")
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    private ReceivedMessage find(String topic, Predicate<ReceivedMessage> wanted) {
        List<ReceivedMessage> found = new ArrayList<>();
        try (PollConsumer reader = servers.client()
                .consumer("support")
                .subscribe(topic)
                .allowMissingTopics()
                .manualCommit()
                .startPolling()) {
            await().atMost(TIMEOUT).until(() -> {
                reader.poll(Duration.ofMillis(100)).stream().filter(wanted).forEach(found::add);
                return !found.isEmpty();
            });
        }
        return found.get(0);
    }

    @Test
    void orderIsPlacedOnceAndShippedInTheTraceOfItsRequest() throws Exception {
        assertThat(call("POST", "/orders/order-1").statusCode()).isEqualTo(200);
        assertThat(call("POST", "/orders/order-1").statusCode()).isEqualTo(409);

        await().atMost(TIMEOUT).until(() -> shipping.shipped().contains("order-1"));
        ReceivedMessage shipment = find("shipments", message -> message.text().contains("order-1"));
        assertThat(shipment.text()).contains("post");
        assertThat(shipment.property("traceparent").orElseThrow()).contains(TRACE);
    }

    @Test
    void jacksonPropertiesApplyToMessages() {
        pharos.send("orders", "{\"ID\": \"order-3\"}");

        await().atMost(TIMEOUT).until(() -> shipping.shipped().contains("order-3"));
    }

    @Test
    void invalidOrderBecomesADeadLetterWithItsCauseAtOnce() {
        pharos.send("orders", new Orders.Order(" "));

        ReceivedMessage dead = find("%DLQ%shipping", message -> true);

        assertThat(dead.property(ReceivedMessage.FAILURE_CAUSE).orElseThrow()).contains("the payload is invalid: id");
    }

    @Test
    void pausedListenerIsHealthyAndShowsItsLag(@Autowired MeterRegistry meters) throws Exception {
        call("POST", "/shipping/pause");
        try {
            pharos.send("orders", new Orders.Order("order-4"));

            await().atMost(TIMEOUT)
                    .until(() -> meters.get("pharos.consumer.lag")
                                    .tags("group", "shipping", "topic", "orders")
                                    .gauge()
                                    .value()
                            == 1);
            assertThat(call("GET", "/actuator/health/pharos").body())
                    .contains("\"status\":\"UP\"", "\"shipping\":\"paused\"", "\"tracking\":\"running\"");
        } finally {
            call("POST", "/shipping/resume");
        }
        await().atMost(TIMEOUT).until(() -> shipping.shipped().contains("order-4"));
    }
}

package io.pharos.app.generated.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.pharos.app.generated.cluster.Cluster;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.cluster.Settings;
import io.pharos.app.generated.model.Deferred;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.broker.frontend.call.Handles;
import io.pharos.protocol.broker.PopReceipt;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** The requests of an HTTP application. As from a balancer without affinity, each goes to the next replica of the given groups. */
final class HttpApplication {
    /** Starts the handle of each message that it has received. */
    static final String HANDLE = "http:";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Cluster cluster;
    private int requests;

    HttpApplication(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the response. It tries again while the status is 503, and may otherwise fail only with one of these codes. */
    private JsonNode call(List<String> brokers, String path, Map<String, ?> body, String... refusals) {
        AtomicReference<JsonNode> last = new AtomicReference<>();
        Patience.until("a broker serves " + path, () -> {
            List<Integer> ports = brokers.stream()
                    .flatMap(broker -> cluster.httpPorts(broker).stream())
                    .toList();
            last.set(post(ports.get(requests++ % ports.size()), path, body));
            return last.get().path("status").asInt() != 503;
        });
        JsonNode response = last.get();
        Rule.REQUEST.check(
                !response.has("code")
                        || List.of(refusals).contains(response.get("code").asText()),
                () -> path + " got " + response);
        return response;
    }

    private JsonNode post(int port, String path, Map<String, ?> body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/" + path))
                .timeout(Patience.LONG)
                .POST(HttpRequest.BodyPublishers.ofString(JSON.valueToTree(body).toString()));
        if (cluster.credential() != null) {
            String pair = cluster.credential().accessKey() + ":" + Settings.ADMIN_SECRET;
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
        }
        try {
            return JSON.readTree(HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                    .join()
                    .body());
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    /** The topic needs a deduplication window, which makes a repeat after a 503 harmless. */
    void send(String topic, String key, Message content) {
        Map<String, ?> message = Map.of(
                "base64", Messages.bodyOf(content),
                "key", key,
                "idempotencyKey", Messages.idOf(content),
                "properties", Map.of(Messages.OWN_ID, "true"));
        call(cluster.running(), "topics/" + topic + "/batch", Map.of("messages", List.of(message)));
    }

    /** Returns whether the broker has accepted the recall. */
    boolean recall(Deferred timer) {
        QueueRef queue = timer.send().queue();
        Map<String, ?> body = Map.of("handle", timer.receipt().recallHandle());
        return !call(List.of(queue.broker()), "topics/" + queue.topic() + "/recall", body, "not_recallable")
                .has("code");
    }

    Popper popper(String group, String topic, List<String> brokers) {
        String path = "groups/" + URLEncoder.encode(group, UTF_8) + "/topics/" + topic;
        return new Popper() {
            @Override
            public List<Delivery> pop(int queueId, int max, int invisibleMinutes) {
                List<Delivery> deliveries = new ArrayList<>();
                Map<String, ?> options = Map.of("max", max, "invisibleSeconds", 60 * invisibleMinutes);
                for (JsonNode message :
                        call(brokers, path + "/receive", options).get("messages")) {
                    String text = message.get("receipt").asText();
                    // The model needs the position, which only the receipt has.
                    PopReceipt receipt = Handles.Receipt.parse(group, topic, text.substring(text.indexOf('.') + 1))
                            .receipt();
                    deliveries.add(new Delivery(
                            Messages.parse(message.get("text").asText()),
                            new QueueRef(topic, receipt.brokerName(), receipt.queueId()),
                            receipt.offset(),
                            message.get("attempt").asInt() - 1,
                            HANDLE + text));
                }
                return Popper.sorted(deliveries);
            }

            @Override
            public boolean acknowledge(Delivery delivery) {
                return acknowledgeAll(List.of(delivery)).get(0);
            }

            @Override
            public List<Boolean> acknowledgeAll(List<Delivery> deliveries) {
                return results("/ack", Map.of("receipts", receiptsOf(deliveries)));
            }

            @Override
            public boolean changeInvisibleTime(Delivery delivery, int minutes, boolean suspend) {
                return results(
                                "/extend",
                                Map.of("receipts", receiptsOf(List.of(delivery)), "invisibleSeconds", 60 * minutes))
                        .get(0);
            }

            @Override
            public boolean canSuspend() {
                return false;
            }

            private List<Boolean> results(String operation, Map<String, ?> body) {
                return call(brokers, path + operation, body, "receipt_expired").get("results").findValues("ok").stream()
                        .map(JsonNode::asBoolean)
                        .toList();
            }
        };
    }

    private static List<String> receiptsOf(List<Delivery> deliveries) {
        return deliveries.stream()
                .map(delivery -> delivery.handle().substring(HANDLE.length()))
                .toList();
    }
}

package io.pharos.simulation.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.pharos.simulation.cluster.Time;
import io.pharos.simulation.history.Delivery;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.scenario.Names;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Applications that use the HTTP API as its guide says. */
final class HttpApplications {
    private static final int WORKERS = 2;

    private HttpApplications() {}

    static void sendWithKeys(Client client) {
        HttpCalls calls = new HttpCalls(client);
        client.sendWithKeys(send -> send(client, calls, send, Map.of("text", send.body(), "key", send.key)));
    }

    static void sendWithoutKeys(Client client) {
        HttpCalls calls = new HttpCalls(client);
        client.sendWithoutKeys(Names.ORDERS, 1, send -> send(client, calls, send, Map.of("text", send.body())));
    }

    private static void send(Client client, HttpCalls calls, Send send, Map<String, String> message)
            throws IOException {
        HttpCalls.Response response =
                calls.post("topics/" + send.topic + "/batch", Map.of("messages", List.of(message)));
        if (response.status() != 200) {
            throw new IOException(response.body().toString());
        }
        client.history.sent(send, Send.UNKNOWN_QUEUE);
    }

    static void work(Client client) {
        for (int i = 0; i < WORKERS; i++) {
            HttpCalls calls = new HttpCalls(client);
            client.repeat(0.3, () -> {
                try {
                    workOnce(client, calls);
                } catch (IOException failure) {
                    client.history.note(client.name + " could not call the API: " + failure.getMessage());
                    Time.sleep(1);
                }
            });
        }
    }

    private static void workOnce(Client client, HttpCalls calls) throws IOException {
        String group = "groups/" + client.reading.group + "/topics/" + client.reading.topic;
        JsonNode messages = calls.post(group + "/receive", Map.of("max", 16, "waitSeconds", 5))
                .body()
                .path("messages");
        Map<String, Delivery> received = new LinkedHashMap<>();
        for (JsonNode message : messages) {
            Send send = client.history.sendOf(message.path("text").asText()).orElseThrow();
            received.put(message.path("receipt").asText(), client.beginDelivery(send));
        }
        Map<Boolean, List<String>> bySuccess = received.keySet().stream()
                .collect(Collectors.partitioningBy(receipt -> client.process(received.get(receipt))));
        received.values().forEach(delivery -> delivery.releaseAt(client.history.now()));
        List<String> done = bySuccess.get(true);
        List<Map<String, String>> failures = bySuccess.get(false).stream()
                .map(receipt -> Map.of("receipt", receipt, "cause", "the worker fails on purpose"))
                .toList();
        if (!received.isEmpty()
                && calls.post(group + "/ack", Map.of("receipts", done, "failures", failures))
                                .status()
                        == 200) {
            done.forEach(receipt -> received.get(receipt).confirm());
        }
    }
}

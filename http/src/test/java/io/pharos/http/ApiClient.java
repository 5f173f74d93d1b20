package io.pharos.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.pharos.testcluster.BrokerNode;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Label;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Calls one broker with the JDK's client, and checks each response against the {@link Description}. */
record ApiClient(String url, List<String> headers) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** A response. Its JSON is a missing node if it has no body. */
    record Reply(int status, HttpHeaders headers, JsonNode json) {
        Reply ok() {
            assertThat(status).as("%s", json).isIn(200, 204);
            return this;
        }

        Reply refused(ProblemCode code, String... details) {
            assertThat(json.path("code").asText()).as("%s", json).isEqualTo(code.text());
            assertThat(status)
                    .isEqualTo(code.status())
                    .isEqualTo(json.get("status").asInt());
            for (String detail : details) {
                assertThat(json.get("detail").asText()).contains(detail);
            }
            assertThat(headers.firstValue("Retry-After").isPresent()).isEqualTo(status == 429 || status == 503);
            return this;
        }

        Reply storedNothing() {
            assertThat(json.required("mayBeStored").asBoolean()).as("%s", json).isFalse();
            return this;
        }

        String field(String name) {
            return json.required(name).asText();
        }

        List<JsonNode> messages() {
            List<JsonNode> all = new ArrayList<>();
            ok().json.required("messages").forEach(all::add);
            return all;
        }

        List<String> texts() {
            return messages().stream()
                    .map(message -> message.required("text").asText())
                    .toList();
        }

        List<String> receipts() {
            return messages().stream()
                    .map(message -> message.get("receipt").asText())
                    .toList();
        }
    }

    /** Opens the port of a broker that runs. */
    static ApiClient open(BrokerNode node) throws IOException {
        HttpPort.open(node.server().core(), 0);
        return of(node);
    }

    static ApiClient of(BrokerNode node) {
        return new ApiClient("http://127.0.0.1:" + node.server().core().httpPort(), List.of());
    }

    int port() {
        return URI.create(url).getPort();
    }

    /** Names and values alternate. */
    ApiClient with(String... more) {
        return new ApiClient(
                url, Stream.concat(headers.stream(), Stream.of(more)).toList());
    }

    ApiClient as(String user, String secret) {
        return with("Authorization", basic(user, secret));
    }

    static String basic(String user, String secret) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + secret).getBytes(UTF_8));
    }

    Reply send(String topic, String text, String... more) {
        return with(more).call(Operation.SEND, "", topic, text.getBytes(UTF_8)).join();
    }

    /** Each message is JSON, with single quotes for double ones. So are the options of the other methods. */
    Reply batch(String topic, String... messages) {
        return post(Operation.BATCH, "", topic, "{'messages':[" + String.join(",", messages) + "]}")
                .join();
    }

    Reply recall(String topic, String handle) {
        return post(Operation.RECALL, "", topic, "{'handle':'" + handle + "'}").join();
    }

    Reply receive(String group, String topic, String options) {
        return post(Operation.RECEIVE, group, topic, options).join();
    }

    /** Receives until it has so many messages, and does not acknowledge them. */
    List<JsonNode> receive(String group, String topic, int count) {
        List<JsonNode> all = new ArrayList<>();
        await().pollDelay(Duration.ZERO).pollInSameThread().until(() -> {
            all.addAll(receive(group, topic, "{'max':1000,'waitSeconds':1,'invisibleSeconds':3600}")
                    .messages());
            return all.size() >= count;
        });
        assertThat(all).hasSize(count);
        return all;
    }

    Reply ack(String group, String topic, List<String> receipts) {
        return post(Operation.ACK, group, topic, "{'receipts':" + Description.JSON.valueToTree(receipts) + "}")
                .join();
    }

    Reply extend(String group, String topic, List<String> receipts, int seconds) {
        return post(
                        Operation.EXTEND,
                        group,
                        topic,
                        "{'receipts':" + Description.JSON.valueToTree(receipts) + ",'invisibleSeconds':" + seconds
                                + "}")
                .join();
    }

    Reply backlog(String group, String topic) {
        return call(Operation.BACKLOG, group, topic, new byte[0]).join();
    }

    CompletableFuture<Reply> post(Operation operation, String group, String topic, String json) {
        return call(operation, group, topic, json.replace('\'', '"').getBytes(UTF_8));
    }

    CompletableFuture<Reply> call(Operation operation, String group, String topic, byte[] body) {
        String path = operation.path().replace("{group}", group).replace("{topic}", URLEncoder.encode(topic, UTF_8));
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofMinutes(2))
                .method(operation.method(), HttpRequest.BodyPublishers.ofByteArray(body));
        for (int i = 0; i < headers.size(); i += 2) {
            request.header(headers.get(i), headers.get(i + 1));
        }
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> {
                    try {
                        JsonNode json = Description.JSON.readTree(response.body());
                        Description.checkResponse(
                                operation,
                                response.statusCode(),
                                response.headers().firstValue("Content-Type").orElse(""),
                                json);
                        return new Reply(response.statusCode(), response.headers(), json);
                    } catch (IOException malformed) {
                        throw new UncheckedIOException(malformed);
                    }
                });
    }

    /** The sum of a metric's samples that have all these label values. A histogram gives its count. */
    static double metric(BrokerNode node, String name, String... labelValues) {
        return node.server().core().metrics().registry().scrape().stream()
                .filter(metric -> metric.getMetadata().getName().equals(name))
                .flatMap(metric -> metric.getDataPoints().stream())
                .filter(point ->
                        point.getLabels().stream().map(Label::getValue).toList().containsAll(List.of(labelValues)))
                .mapToDouble(point -> point instanceof GaugeSnapshot.GaugeDataPointSnapshot gauge
                        ? gauge.getValue()
                        : point instanceof HistogramSnapshot.HistogramDataPointSnapshot histogram
                                ? histogram.getCount()
                                : ((CounterSnapshot.CounterDataPointSnapshot) point).getValue())
                .sum();
    }
}

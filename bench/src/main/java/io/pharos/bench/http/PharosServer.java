package io.pharos.bench.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pharos.admin.PharosAdmin;
import io.pharos.bench.process.Machine;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.message.Compression;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A broker with its defaults. A queue is a topic, and a group of the same name. */
record PharosServer(PharosSystem system, int port, boolean usesHttp) implements QueueServer {
    static PharosServer start(Path launcher, boolean usesHttp) throws IOException {
        int port = Machine.freePort();
        return new PharosServer(
                new PharosSystem(launcher, Map.of("httpServerPort", Integer.toString(port))), port, usesHttp);
    }

    @Override
    public String label() {
        return usesHttp ? "Pharos, HTTP" : "Pharos, Java client";
    }

    @Override
    public List<Long> pids() {
        return system.serverPids();
    }

    @Override
    public void create(String queue) throws IOException {
        system.createTopic(queue);
    }

    @Override
    public Worker connect(String queue) throws IOException {
        return usesHttp ? overHttp(queue) : overRemoting(queue);
    }

    private Worker overHttp(String queue) throws IOException {
        HttpLink link = new HttpLink(port);
        String group = "/v1/groups/" + queue + "/topics/" + queue;
        String json = "Content-Type: application/json\r\n";
        byte[] send = link.request("/v1/topics/" + queue + "/messages", "Content-Type: text/plain\r\n", BODY);
        byte[] receive = link.request(
                group + "/receive",
                json,
                "{\"max\":" + RECEIVE_SIZE + ",\"invisibleSeconds\":" + INVISIBLE_SECONDS + "}");
        return new Worker() {
            @Override
            public void send() throws IOException {
                if (link.call(send, "id").size() != 1) {
                    throw new IOException("a send got no id");
                }
            }

            @Override
            public int receiveAndAcknowledge() throws IOException {
                List<String> receipts = link.call(receive, "receipt");
                if (!receipts.isEmpty()) {
                    String body = "{\"receipts\":[\"" + String.join("\",\"", receipts) + "\"]}";
                    var unused = link.call(link.request(group + "/ack", json, body), "");
                }
                return receipts.size();
            }

            @Override
            public void close() throws IOException {
                link.close();
            }
        };
    }

    /** Each producer and consumer has a connection of its own. */
    private Worker overRemoting(String queue) {
        Producer producer =
                system.client().producer().compression(Compression.NONE).start();
        PopConsumer consumer = system.client().consumer(queue).subscribe(queue).startPopping();
        byte[] body = BODY.getBytes(US_ASCII);
        return new Worker() {
            @Override
            public void send() {
                producer.send(Message.of(queue, body));
            }

            @Override
            public int receiveAndAcknowledge() {
                List<PoppedMessage> messages =
                        consumer.receive(RECEIVE_SIZE, Duration.ofSeconds(INVISIBLE_SECONDS), Duration.ZERO);
                CompletableFuture.allOf(
                                messages.stream().map(consumer::ackAsync).toArray(CompletableFuture<?>[]::new))
                        .join();
                return messages.size();
            }

            @Override
            public void close() {
                producer.close();
                consumer.close();
            }
        };
    }

    @Override
    public void requireEmpty(String queue) throws IOException {
        long start = System.nanoTime();
        try (PharosAdmin admin = PharosAdmin.connect(system.address())) {
            while (admin.groups().describe(queue).lag().orElseThrow() > 0) {
                Machine.requireInTime(start, "the group " + queue + " still has a lag");
                Machine.pause(Duration.ofMillis(100));
            }
        }
    }

    @Override
    public void close() throws IOException {
        system.close();
    }
}

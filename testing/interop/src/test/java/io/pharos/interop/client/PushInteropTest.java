package io.pharos.interop.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.pharos.app.InProcessCommand;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code pharos push} delivers what Apache RocketMQ's producers have sent to two broker groups. */
@Tag(Tags.INTEGRATION)
class PushInteropTest {
    private static final String TOPIC = "orders";
    private static final int PER_WAY = 80;

    @Test
    void everyMessageArrivesWithItsFieldsAndAnIdOfItsOwn() throws IOException {
        Map<Integer, Headers> requests = new ConcurrentHashMap<>();
        HttpServer endpoint = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.createContext("/", exchange -> {
            try (exchange) {
                String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                requests.put(Integer.valueOf(body), exchange.getRequestHeaders());
                exchange.sendResponseHeaders(204, -1);
            }
        });
        endpoint.start();
        try (Lab lab = new Lab(PushInteropTest.class)) {
            NameServer nameServer = lab.nameServer(NameServer.Kind.PHAROS);
            String address = nameServer.address();
            List<Broker> brokers = Stream.of("a", "b")
                    .map(name -> lab.broker(BrokerSpec.master(name, address).as(Broker.Kind.PHAROS)))
                    .toList();
            brokers.forEach(broker -> broker.awaitRegistered(nameServer));
            InProcessCommand created = InProcessCommand.run("topic", "create", TOPIC, "-q", "2", "-n", address);
            assertThat(created.exitCode()).as(created.output()).isZero();
            lab.pharos(
                    "push", TOPIC, "http://127.0.0.1:" + endpoint.getAddress().getPort(), "-n", address);

            int next = 0;
            for (Release release : Release.majors()) {
                Sender sender = lab.sender(release, address, "shop");
                for (String way : List.of("sync", "batch")) {
                    sender.send(way, TOPIC, next, PER_WAY);
                    next += PER_WAY;
                }
                assertThat(sender.sent()).extracting(Sender.Sent::broker).containsOnly("a", "b");
            }

            int sent = next;
            await().until(() -> requests.size() == sent);
        } finally {
            endpoint.stop(0);
        }
        requests.forEach((number, headers) -> {
            assertThat(headers.getFirst("Pharos-Tag")).isEqualTo(number % 2 == 0 ? "even" : "odd");
            assertThat(headers.getFirst("Pharos-Lookup-Keys")).isEqualTo("key" + number);
            assertThat(headers.getFirst("Pharos-Properties")).isNull();
        });
        assertThat(requests.values().stream().map(headers -> headers.getFirst("webhook-id")))
                .doesNotHaveDuplicates();
    }
}

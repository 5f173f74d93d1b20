package io.pharos.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.interop.peer.Standalone;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The quick start: one command, and an Apache RocketMQ client that is configured with only an address. */
@Tag(Tags.INTEGRATION)
class StandaloneTest {
    private static final int COUNT = 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int ENDED_BY_SIGTERM = 143;
    private static final Lab LAB = new Lab(StandaloneTest.class);

    @AfterAll
    static void close() {
        LAB.close();
    }

    @Test
    void apacheClientProducesAndConsumesWithoutSetup() throws Exception {
        Standalone pharos = LAB.standalone().awaitGreeting();
        for (Release release : Release.majors()) {
            produceAndConsume(release, pharos.nameServer());
        }

        for (String address : List.of(pharos.nameServer(), pharos.broker())) {
            int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
            assertThatThrownBy(() -> new Socket("127.0.0.2", port).close())
                    .as("port %s at another address", port)
                    .isInstanceOf(ConnectException.class);
        }
        assertThat(pharos.metrics()).hasSize(2);
        for (String url : pharos.metrics()) {
            assertThat(open(url)).contains("pharos_connections");
            assertThat(open(url.replace("/metrics", "/healthz"))).isNotEmpty();
        }
        assertThat(pharos.stop()).isEqualTo(ENDED_BY_SIGTERM);
    }

    private static void produceAndConsume(Release release, String nameServer) {
        String topic = "Hello-" + release;
        Sender sender = LAB.sender(release, nameServer, "writers");
        // On a loaded machine, a client's startup may take longer than the send timeout.
        await("the first message").atMost(TIMEOUT).until(() -> {
            sender.send("sync", topic, 0, 1);
            return sender.sent().stream().anyMatch(Sender.Sent::ok);
        });
        sender.send("sync", topic, 1, COUNT);

        Receiver receiver = LAB.receiver(release, nameServer);
        receiver.start("reader", "concurrently", "readers-" + release, topic);
        Set<String> numbers =
                IntStream.rangeClosed(0, COUNT).mapToObj(Integer::toString).collect(Collectors.toSet());
        await("all messages")
                .atMost(TIMEOUT)
                .until(() -> receiver.consumed("reader").stream()
                        .map(Receiver.Consumed::body)
                        .collect(Collectors.toSet())
                        .equals(numbers));
        sender.close();
        receiver.close();
    }

    private static String open(String url) throws IOException, InterruptedException {
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(url).isEqualTo(200);
        return response.body();
    }
}

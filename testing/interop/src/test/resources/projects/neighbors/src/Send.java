import io.pharos.client.PharosClient;
import io.pharos.client.message.Compression;
import io.pharos.client.message.Message;
import java.time.Duration;

/** Sends a compressed message, and prints the length of the one that it receives. */
class Send {
    public static void main(String[] args) {
        Duration timeout = Duration.ofMinutes(1);
        try (PharosClient client = PharosClient.builder(args[0]).requestTimeout(timeout).connect()) {
            client.producer()
                    .compression(Compression.LZ4)
                    .sendTimeout(timeout)
                    .start()
                    .send(Message.of(args[1], "x".repeat(10_000)));
            var received = client.consumer(args[1]).subscribe(args[1]).startPolling().poll(timeout);
            System.out.println("received " + received.get(0).text().length());
        }
    }
}

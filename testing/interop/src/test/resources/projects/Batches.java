import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Sends compressed batches to a batch topic, and prints how many of their messages it receives. */
class Batches {
    public static void main(String[] args) {
        Duration timeout = Duration.ofSeconds(30);
        try (PharosClient client = PharosClient.builder(args[0]).requestTimeout(timeout).connect()) {
            var producer = client.producer().sendTimeout(timeout).start();
            IntStream.range(0, 500)
                    .mapToObj(i -> producer.sendAsync(Message.of("clicks", "click ".repeat(100) + i)))
                    .toList()
                    .forEach(CompletableFuture::join);
            var consumer = client.consumer("counters").subscribe("clicks").startPolling();
            long received = 0;
            for (long more = 1; more > 0 && received < 500; received += more) {
                more = consumer.poll(timeout).stream().filter(click -> click.text().startsWith("click ")).count();
            }
            System.out.println(received);
        }
    }
}

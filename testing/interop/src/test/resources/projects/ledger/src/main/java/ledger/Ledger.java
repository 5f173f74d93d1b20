package ledger;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.pharos.client.message.Message;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ApplicationContext;

/** Places an order for each request to {@code /TENANT/WAY/ORDERING_KEY/ID}, and responds with its exception, if any. */
@SpringBootApplication
public class Ledger {
    public static void main(String[] args) throws IOException {
        ApplicationContext context = SpringApplication.run(Ledger.class, args);
        String topic = context.getEnvironment().getRequiredProperty("pharos.producer.transaction-topics");
        int port = context.getEnvironment().getRequiredProperty("port", Integer.class);
        System.setProperty("sun.net.httpserver.nodelay", "true");
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        server.createContext("/", exchange -> place(context, topic, exchange));
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
        System.out.println("ledger ready");
    }

    private static void place(ApplicationContext context, String topic, HttpExchange exchange) throws IOException {
        String[] path = exchange.getRequestURI().getPath().split("/");
        String result = "placed";
        Databases.TENANT.set(path[1]);
        try {
            Message message = Message.of(topic, path[4]);
            if (path[2].equals("STATUS")) {
                context.getBean(Statuses.class).change(path[3], path[4]);
            } else {
                context.getBean(Checkout.class)
                        .place(path[4], path[2], path[3].equals("none") ? message : message.withOrderingKey(path[3]));
            }
        } catch (RuntimeException failure) {
            result = failure.toString();
        }
        byte[] body = result.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }
}

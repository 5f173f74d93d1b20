package shop;

import io.pharos.client.producer.TransactionChecker;
import io.pharos.client.producer.TransactionChecker.Outcome;
import io.pharos.spring.PharosTemplate;
import java.time.Instant;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** A web service that stores and sends each order in one transaction, as the manual says. */
@SpringBootApplication
public class Checkout {
    private static final int TIMEOUT_SECONDS = 15;

    public static void main(String[] args) {
        SpringApplication.run(Checkout.class, args);
    }

    @Bean
    TransactionChecker checker(JdbcTemplate database) {
        database.execute("create table orders (message_id varchar primary key, text varchar)");
        return message -> {
            boolean mayBeRunning = message.bornTime().isAfter(Instant.now().minusSeconds(2 * TIMEOUT_SECONDS));
            if (!database.queryForList("select 1 from orders where message_id = ?", message.messageId())
                    .isEmpty()) {
                return Outcome.COMMIT;
            }
            return mayBeRunning ? Outcome.UNKNOWN : Outcome.ROLLBACK;
        };
    }

    @RestController
    static class Orders {
        private final PharosTemplate pharos;
        private final JdbcTemplate database;

        Orders(PharosTemplate pharos, JdbcTemplate database) {
            this.pharos = pharos;
            this.database = database;
        }

        @PostMapping("/orders")
        @Transactional(timeout = TIMEOUT_SECONDS)
        public void place(@RequestBody Order order, @RequestParam long workMillis, @RequestParam boolean declined)
                throws InterruptedException {
            String id = pharos.sendInTransaction(pharos.message("orders", order)).messageId();
            Thread.sleep(workMillis);
            database.update("insert into orders values (?, ?)", id, order.toString());
            if (declined) {
                throw new IllegalStateException("the payment was declined");
            }
        }

        @GetMapping("/orders")
        public String committed() {
            List<String> orders = database.queryForList("select text from orders", String.class);
            return String.join("\n", orders);
        }
    }
}

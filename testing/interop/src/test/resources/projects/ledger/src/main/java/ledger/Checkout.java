package ledger;

import io.pharos.client.message.Message;
import io.pharos.spring.PharosTemplate;
import java.sql.Connection;
import java.util.List;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;

/** Stores an order and sends its message, in one of several ways. */
@Service
class Checkout {
    private final PharosTemplate pharos;
    private final Orders.Store orders;
    private final JdbcTemplate sql;
    private final ApplicationEventPublisher events;

    Checkout(PharosTemplate pharos, Orders.Store orders, JdbcTemplate sql, ApplicationEventPublisher events) {
        this.pharos = pharos;
        this.orders = orders;
        this.sql = sql;
        this.events = events;
    }

    @Transactional
    public void place(String id, String way, Message message) {
        if (way.equals("OWN_SAVEPOINT")) {
            sql.execute("SAVEPOINT mine");
            pharos.sendInTransaction(Message.of(message.topic(), "undone"));
            sql.execute("ROLLBACK TO SAVEPOINT mine");
        }
        if (!List.of("INSERT_FIRST", "EVENT").contains(way)) {
            pharos.sendInTransaction(message);
        }
        if (way.equals("CAUGHT_DEADLOCK")) {
            try {
                reserveStock();
            } catch (DataAccessException deadlock) {
                reserveStock();
            }
        }
        orders.insert(id);
        switch (way) {
            case "INSERT_FIRST" -> pharos.sendInTransaction(message);
            case "EVENT" -> events.publishEvent(message);
            case "DECLINED" -> throw new IllegalStateException("declined");
            case "CAUGHT_ERROR" -> {
                try {
                    sql.execute("SELECT 1 / 0");
                } catch (DataAccessException ignored) {
                    // The application goes on, although PostgreSQL has aborted the transaction.
                }
            }
            case "SOCKET_TIMEOUT" ->
                sql.execute((ConnectionCallback<Connection>) connection -> {
                    connection.setNetworkTimeout(Runnable::run, 1_000);
                    return connection;
                });
            default -> {}
        }
    }

    private void reserveStock() {
        sql.update("UPDATE stock SET amount = amount - 1 WHERE id = 1");
        sql.update("UPDATE stock SET amount = amount - 1 WHERE id = 2");
    }

    @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
    public void send(Message message) {
        pharos.sendInTransaction(message);
    }
}

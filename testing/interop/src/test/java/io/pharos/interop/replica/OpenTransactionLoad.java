package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.error.BrokerException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.Transaction;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.frame.ResponseCode;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one transaction open during each fault, and commits it afterwards. */
final class OpenTransactionLoad implements Load {
    private static final Logger LOG = LoggerFactory.getLogger(OpenTransactionLoad.class);
    private static final String TOPIC = "transactions";
    private static final Set<Integer> TEMPORARY = Set.of(
            ResponseCode.SLAVE_NOT_AVAILABLE, ResponseCode.FLUSH_SLAVE_TIMEOUT, ResponseCode.SERVICE_NOT_AVAILABLE);

    private final Clients clients;
    private final Producer producer;
    private final Deliveries deliveries = new Deliveries();
    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private @Nullable Transaction open;
    private long number;

    OpenTransactionLoad(Clients clients) {
        this.clients = clients;
        var unused = clients.consumer(TOPIC).threads(1).listen(message -> {
            deliveries.receive(committed.contains(message.text()) ? message.text() : "undecided");
        });
        deliveries.forbid("undecided");
        producer = clients.client
                .producer()
                .group(TOPIC)
                .sendTimeout(Inspector.TIMEOUT)
                .transactionChecker(
                        message -> committed.contains(message.text())
                                ? TransactionChecker.Outcome.COMMIT
                                : TransactionChecker.Outcome.UNKNOWN,
                        TOPIC)
                .start();
    }

    @Override
    public void betweenFaults(Machine master) {
        commit();
        open = producer.prepare(Message.of(TOPIC, Long.toString(++number)));
    }

    private void commit() {
        Transaction transaction = open;
        open = null;
        if (transaction != null) {
            committed.add(Long.toString(number));
            deliveries.expect(Long.toString(number));
            try {
                transaction.commit();
            } catch (UnavailableException | BrokerException unconfirmed) {
                if (unconfirmed instanceof BrokerException refusal && !TEMPORARY.contains(refusal.code())) {
                    throw refusal;
                }
                // A stall causes a timeout, or a failover of its own. The broker's check must then commit it.
                LOG.info("commit not confirmed number=[{}] reason=[{}]", number, unconfirmed.toString());
            }
        }
    }

    @Override
    public void assertDelivered() {
        deliveries.check();
    }

    @Override
    public void assertStored(Machine replica) {
        if (open != null) {
            assertThat(ReplicaState.transactions(clients.cluster.client(replica)))
                    .extracting(ListTransactions.Transaction::id)
                    .contains(open.receipt().messageId());
        }
    }

    /** Retention discards a transaction with its half message. */
    @Override
    public void beforeRetention(Machine master) {
        commit();
        Inspector.eventually("the committed transaction").untilAsserted(deliveries::check);
    }

    @Override
    public long acknowledged() {
        return number;
    }

    @Override
    public void resume() {}

    @Override
    public void pause() {}

    @Override
    public void close() {
        producer.close();
    }
}

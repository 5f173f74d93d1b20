package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.client.consumer.Acknowledgment;
import io.pharos.client.error.BrokerException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.Transaction;
import io.pharos.client.producer.TransactionChecker;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.transaction.SavepointManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

class TransactionTest extends StarterFixture {
    private final Database database = new Database();
    private final TransactionTemplate transactions = new TransactionTemplate(database);
    private final ApplicationContextRunner checkout = application
            .withBean(Checkout.class)
            .withPropertyValues("pharos.producer.group=" + group, "pharos.producer.transaction-topics=" + topic);

    /** A checker that needs the template, as a service that also sends does. */
    static class Checkout implements TransactionChecker {
        final Set<String> checked = ConcurrentHashMap.newKeySet();
        final PharosTemplate template;

        Checkout(PharosTemplate template) {
            this.template = template;
        }

        @Override
        public Outcome check(ReceivedMessage message) {
            checked.add(message.text());
            return switch (message.text()) {
                case "in doubt" -> Outcome.COMMIT;
                case "slow", "slower" -> Outcome.ROLLBACK;
                default -> Outcome.UNKNOWN;
            };
        }
    }

    /** Spring's transaction logic, without a resource. */
    static class Database extends AbstractPlatformTransactionManager implements SavepointManager {
        private static final long serialVersionUID = 1L;

        boolean losesCommitResponse;

        /** Spring reports a rollback after any exception that is no TransactionException. */
        boolean translatesExceptions;

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            if (losesCommitResponse) {
                throw translatesExceptions
                        ? new DataAccessResourceFailureException("connection lost")
                        : new TransactionSystemException("connection lost");
            }
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}

        @Override
        public Object createSavepoint() {
            return new Object();
        }

        @Override
        public void rollbackToSavepoint(Object savepoint) {}

        @Override
        public void releaseSavepoint(Object savepoint) {}
    }

    @Test
    void messagesFollowTheSpringTransactionAndItsSavepoints() {
        checkout.run(context -> {
            PharosTemplate template = context.getBean(Checkout.class).template;
            transactions.executeWithoutResult(status -> {
                template.sendInTransaction(Message.of(topic, "rolled back"));
                status.setRollbackOnly();
            });
            transactions.executeWithoutResult(status -> {
                template.sendInTransaction(Message.of(topic, "committed"));
                DefaultTransactionStatus nested = (DefaultTransactionStatus) status;
                nested.createAndHoldSavepoint();
                template.sendInTransaction(Message.of(topic, "undone"));
                nested.rollbackToHeldSavepoint();
                template.send(topic, "before the commit");
            });
            template.send(topic, "last");

            assertThat(read(topic, 3))
                    .map(ReceivedMessage::text)
                    .containsExactly("before the commit", "committed", "last");
            assertThatThrownBy(() -> template.sendInTransaction(Message.of(topic, "alone")))
                    .hasMessageContaining("no Spring transaction is active");
        });
    }

    @Test
    void rollbackWithoutACommitNeedsNoCheck() {
        checkout.run(context -> {
            PharosTemplate template = context.getBean(Checkout.class).template;
            transactions.executeWithoutResult(status -> {
                template.sendInTransaction(Message.of(topic, "rolled back").withOrderingKey("key"));
                status.setRollbackOnly();
            });
            template.send(Message.of(topic, "last").withOrderingKey("key"));

            assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("last");
        });
    }

    @Test
    void restartedApplicationDecidesATransactionInDoubt() {
        database.losesCommitResponse = true;
        checkout.run(context -> assertThatThrownBy(() -> transactions.executeWithoutResult(status ->
                        context.getBean(PharosTemplate.class).sendInTransaction(Message.of(topic, "in doubt"))))
                .hasMessage("connection lost"));

        checkout.run(context -> {
            awaitCheck(context.getBean(Checkout.class), "in doubt");
            assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("in doubt");
        });
    }

    @Test
    void ownCheckerDecidesNoTransactionThatIsStillRunning() {
        checkout.run(context -> {
            Checkout checker = context.getBean(Checkout.class);
            Transaction prepared = checker.template.producer().prepare(Message.of(topic, "slower"));
            transactions.executeWithoutResult(status -> {
                checker.template.sendInTransaction(Message.of(topic, "slow"));
                // One thread runs the checks, oldest first. A round of them has ended when the next one begins.
                for (String witness : List.of("first round", "second round")) {
                    checker.template.producer().prepare(Message.of(topic, witness));
                    awaitCheck(checker, witness);
                }
            });
            prepared.commit();

            assertThat(checker.checked).contains("slower").doesNotContain("slow");
            assertThat(read(topic, 2)).map(ReceivedMessage::text).containsExactly("slow", "slower");
        });
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void transactionInDoubtIsCheckedWithoutARestart(boolean reportedAsRollback, boolean sendsDuringCommit) {
        database.losesCommitResponse = true;
        database.translatesExceptions = reportedAsRollback;
        checkout.run(context -> {
            Checkout checker = context.getBean(Checkout.class);
            Runnable send = () -> checker.template.sendInTransaction(Message.of(topic, "in doubt"));
            assertThatThrownBy(() -> transactions.executeWithoutResult(status -> {
                        if (sendsDuringCommit) {
                            TransactionTableTest.beforeCommit(send);
                        } else {
                            send.run();
                        }
                    }))
                    .hasMessage("connection lost");

            awaitCheck(checker, "in doubt");
            assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("in doubt");
        });
    }

    @Test
    void commitAfterAnotherInstancesRollbackFailsAndTheOtherMessagesAreStillCommitted() {
        checkout.run(first -> checkout.run(second -> {
            PharosTemplate template = first.getBean(PharosTemplate.class);
            assertThatThrownBy(() -> transactions.executeWithoutResult(status -> {
                        template.sendInTransaction(Message.of(topic, "slow"));
                        awaitCheck(second.getBean(Checkout.class), "slow");
                        template.sendInTransaction(Message.of(topic, "other"));
                        awaitCheck(second.getBean(Checkout.class), "other");
                    }))
                    .hasMessageContainingAll("the local transaction has committed", "send the message again")
                    .hasRootCauseInstanceOf(BrokerException.class);

            assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("other");
        }));
    }

    private static void awaitCheck(Checkout instance, String body) {
        await().until(() -> {
            PHAROS.advance(Duration.ofSeconds(10));
            return instance.checked.contains(body);
        });
    }

    /** As an {@code @Async @Transactional} method whose first transaction fails after the acknowledgment. */
    static class Archive {
        final List<Integer> retries = new CopyOnWriteArrayList<>();

        @PharosListener(topics = "${topic}", group = "${group}", ordered = true)
        void on(ReceivedMessage message, Acknowledgment acknowledgment) {
            retries.add(message.retries());
            new Thread(() -> new TransactionTemplate(new Database()).executeWithoutResult(status -> {
                        acknowledgment.acknowledge();
                        if (message.text().equals("a") && message.retries() == 0) {
                            status.setRollbackOnly();
                        }
                    }))
                    .start();
        }
    }

    @Test
    void acknowledgmentInATransactionCountsOnlyIfThatCommits() {
        send("a", "b");

        application
                .withBean(Archive.class)
                .run(context -> await().untilAsserted(() ->
                        assertThat(context.getBean(Archive.class).retries).containsExactly(0, 1, 0)));
    }
}

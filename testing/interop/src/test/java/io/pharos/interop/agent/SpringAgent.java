package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.annotation.SelectorType;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;

/**
 * A Spring Boot application that uses the RocketMQ starter on the topic {@code Spring}. Argument: name servers. The
 * command {@code send} sends its messages; every command responds with the consumed bodies.
 */
@EnableAutoConfiguration
public class SpringAgent {
    private static final String TOPIC = "Spring";

    /** Serves until standard input ends. */
    public static void main(String[] arguments) throws Exception {
        System.setProperty("org.springframework.boot.logging.LoggingSystem", "none");
        // The starter fails if its first route query takes 3 s, so another client loads the classes for that query.
        new LongTimeoutProducer(arguments[0], "warm-up", null).start();
        ConfigurableApplicationContext context;
        try {
            context = SpringApplication.run(
                    new Class<?>[] {SpringAgent.class, Transactions.class, Listener.class}, new String[] {
                        "--rocketmq.name-server=" + arguments[0],
                        "--rocketmq.producer.group=spring",
                        "--rocketmq.producer.send-message-timeout=" + Agent.REQUEST_TIMEOUT_MILLIS
                    });
        } catch (RuntimeException failure) {
            // Spring prints no exception that it has passed to its logger.
            throw new IllegalStateException("the application did not start", failure);
        }
        Agent.serve(words -> {
            if (words.get(0).equals("send")) {
                send(context.getBean(RocketMQTemplate.class));
            }
            return context.getBean(Listener.class).consumed;
        });
    }

    private static void send(RocketMQTemplate template) {
        template.syncSend(TOPIC, message("filtered out", 5));
        template.sendMessageInTransaction(TOPIC, message("rolled back", 500), RocketMQLocalTransactionState.ROLLBACK);
        template.sendMessageInTransaction(TOPIC, message("committed", 500), RocketMQLocalTransactionState.COMMIT);
        template.sendMessageInTransaction(TOPIC, message("checked", 500), RocketMQLocalTransactionState.UNKNOWN);
        template.syncSendDelayTimeSeconds(TOPIC, message("in an hour", 500), 3_600);
        template.syncSendDelayTimeMills(TOPIC, message("timed", 500), 500);
    }

    private static Message<String> message(String body, int total) {
        return MessageBuilder.withPayload(body).setHeader("total", total).build();
    }

    /** Ends a transaction as its argument says, and commits it when it is checked. */
    @RocketMQTransactionListener
    public static class Transactions implements RocketMQLocalTransactionListener {
        @Override
        @SuppressWarnings("rawtypes") // The starter's interface has raw types.
        public RocketMQLocalTransactionState executeLocalTransaction(Message message, Object state) {
            return (RocketMQLocalTransactionState) state;
        }

        @Override
        @SuppressWarnings("rawtypes") // The same.
        public RocketMQLocalTransactionState checkLocalTransaction(Message message) {
            boolean isOpen = new String((byte[]) message.getPayload(), UTF_8).equals("checked");
            return isOpen ? RocketMQLocalTransactionState.COMMIT : RocketMQLocalTransactionState.UNKNOWN;
        }
    }

    /** Consumes through an SQL filter. */
    @RocketMQMessageListener(
            topic = TOPIC,
            consumerGroup = "spring-listener",
            selectorType = SelectorType.SQL92,
            selectorExpression = "total > 100")
    public static class Listener implements RocketMQListener<String> {
        final List<String> consumed = new CopyOnWriteArrayList<>();

        @Override
        public void onMessage(String body) {
            consumed.add(body);
        }
    }
}

package io.pharos.console.demo;

import io.pharos.admin.AdminBuilder;
import io.pharos.admin.PharosAdmin;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.client.ClientBuilder;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A small shop that takes two orders a second, and has the problems that the console helps to find. It keeps no state
 * for an order, and every backlog is limited, so it can run for any time.
 */
public final class DemoShop implements AutoCloseable {
    /** The events placed, paid, packed and closed, with the order as their ordering key and search key. */
    public static final String ORDERS = "shop-orders";

    /** A timer with the name of each unpaid order. The payment cancels it. */
    public static final String DEADLINES = "shop-deadlines";

    /** Reads {@link #DEADLINES}, and closes the orders that were not paid in time. */
    public static final String CLOSING = "closing";

    /** One message for each order that is paid. */
    public static final String PAYMENTS = "shop-payments";

    /** Reads {@link #ORDERS} in order per key. It always has a late order, and makes a dead letter every 10 s. */
    public static final String SHIPPING = "shipping";

    /** Reads {@link #ORDERS} too slowly, and catches up when it is two minutes behind. */
    public static final String ANALYTICS = "analytics";

    /** Reads {@link #PAYMENTS}. Some of them succeed only at their retry. */
    public static final String BILLING = "billing";

    /** A lane of {@link #BILLING}, with a fifth of its messages. */
    public static final String CANARY = "billing-canary";

    /** The first late order. From about 5 s after the start, its event packed waits five minutes for its event paid. */
    public static final String LATE_ORDER = "order-" + Orders.FIRST_LATE;

    private static final Duration ORDER_INTERVAL = Duration.ofMillis(500);
    private static final Duration INVISIBLE_TIME = Duration.ofSeconds(30);
    private static final String BACKOFF = "10s";
    private static final int RETRIES = 30;
    private static final int QUEUES = 4;

    private final PharosClient client;
    private final EventLoop checkout = new EventLoop("demo-shop");

    private DemoShop(PharosClient client) {
        this.client = client;
    }

    /**
     * Creates the shop's topics and groups, and starts its producer and consumers.
     *
     * @throws io.pharos.admin.AdminFailure if a topic or group cannot be created
     * @throws io.pharos.client.error.PharosException if a consumer cannot start
     */
    public static DemoShop start(AdminBuilder admin, ClientBuilder client, Clock clock) {
        declare(admin);
        DemoShop shop = new DemoShop(client.name("shop").connect());
        try {
            shop.open(clock);
        } catch (RuntimeException failure) {
            shop.close();
            throw failure;
        }
        return shop;
    }

    private static void declare(AdminBuilder builder) {
        try (PharosAdmin admin = builder.connect()) {
            admin.topics().create(ORDERS, QUEUES);
            admin.topics().create(PAYMENTS, QUEUES);
            admin.topics().create(DEADLINES, QUEUES);
            admin.groups().create(CLOSING, RETRIES, Map.of());
            admin.groups().create(SHIPPING, RETRIES, Map.of("key.max.inflight", "1"));
            admin.groups().create(ANALYTICS, RETRIES, Map.of());
            admin.groups().create(BILLING, RETRIES, Map.of());
            admin.groups().create(CANARY, RETRIES, Map.of("lane.of", BILLING, "lane.percent", "20"));
            Stream.of(SHIPPING, ANALYTICS, BILLING, CANARY)
                    .forEach(group -> admin.groups().setBackoff(group, BACKOFF));
        }
    }

    private void open(Clock clock) {
        consumer(SHIPPING, ORDERS)
                .usePop(INVISIBLE_TIME)
                .deadLetterOn(IllegalArgumentException.class)
                .listen(Services::ship);
        consumer(ANALYTICS, ORDERS).threads(1).listen(new SlowReport(clock));
        consumer(BILLING, PAYMENTS).listen(Services::charge);
        consumer(CANARY, PAYMENTS).listen(Services::charge);
        Producer producer =
                client.producer().group("checkout").autoCreateTopics(false).start();
        Orders orders = new Orders();
        consumer(CLOSING, DEADLINES)
                .listen(deadline -> deadline.timerName().map(Orders::closed).ifPresent(producer::send));
        checkout.every(ORDER_INTERVAL, () -> orders.next().forEach(message -> send(producer, message)));
    }

    private static void send(Producer producer, Message message) {
        if (message.tag().filter(Orders.PAID::equals).isPresent()) {
            producer.cancelTimer(DEADLINES, message.orderingKey().orElseThrow());
        }
        producer.send(message);
    }

    private ConsumerBuilder consumer(String group, String topic) {
        return client.consumer(group).subscribe(topic).threads(2).recordFailureCause();
    }

    /** Stops the producer and the consumers. The topics and groups stay. */
    @Override
    public void close() {
        checkout.close();
        client.close();
    }
}

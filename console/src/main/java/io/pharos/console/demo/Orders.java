package io.pharos.console.demo;

import io.pharos.client.message.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The messages of the shop. An order's number decides its content, so every run has the same. Not thread-safe. */
final class Orders {
    static final long FIRST_LATE = 1004;
    static final String POSTCODE = "postcode";
    static final String UNKNOWN_POSTCODE = "00000";
    static final String KILOGRAMS = "kilograms";
    static final String TOO_HEAVY = "42";
    static final String CARD = "card";
    static final String FOREIGN_CARD = "foreign";
    static final String PAID = "paid";
    static final String PACKED = "packed";

    private static final long FIRST = 1001;
    private static final int LATE_EVERY = 240;
    private static final int HEAVY_EVERY = 20;
    private static final int FOREIGN_EVERY = 8;
    private static final int UNPAID_EVERY = 10;
    private static final Duration TIME_TO_PAY = Duration.ofMinutes(1);
    private static final List<String> EVENTS = List.of("placed", PAID, PACKED);
    private static final List<String> ITEMS = List.of("lamp", "teapot", "notebook", "umbrella", "chair", "kite", "rug");

    private long newest = FIRST - 1;

    /** Places an order with its deadline, and moves two earlier ones to their next event. */
    List<Message> next() {
        newest++;
        List<Message> messages = new ArrayList<>();
        for (int step = 0; step < EVENTS.size(); step++) {
            long order = newest - 2L * step;
            if (order >= FIRST && (step == 0 || isPaid(order))) {
                messages.add(event(order, EVENTS.get(step)));
            }
        }
        String key = "order-" + newest;
        messages.add(Message.of(DemoShop.DEADLINES, "close " + key)
                .withTimerName(key)
                .withDelay(TIME_TO_PAY));
        if (isPaid(newest)) {
            messages.add(payment(newest));
        }
        return messages;
    }

    private static boolean isPaid(long order) {
        return order % UNPAID_EVERY != 7;
    }

    static Message closed(String key) {
        return Message.of(DemoShop.ORDERS, "{\"order\": \"" + key + "\", \"event\": \"closed\"}")
                .withOrderingKey(key)
                .withKeys(key)
                .withTag("closed");
    }

    private static Message event(long order, String event) {
        String key = "order-" + order;
        String item = ITEMS.get((int) (order % ITEMS.size()));
        String postcode =
                (order - FIRST_LATE) % LATE_EVERY == 0 ? UNKNOWN_POSTCODE : Long.toString(10_000 + order * 37 % 80_000);
        String kilograms = order % HEAVY_EVERY == 2 ? TOO_HEAVY : Long.toString(1 + order % 9);
        String body = "{\"order\": \"" + key + "\", \"event\": \"" + event + "\", \"item\": \"" + item + "\"}";
        return Message.of(DemoShop.ORDERS, body)
                .withOrderingKey(key)
                .withKeys(key)
                .withTag(event)
                .withProperty(POSTCODE, postcode)
                .withProperty(KILOGRAMS, kilograms);
    }

    private static Message payment(long order) {
        String key = "order-" + order;
        return Message.of(DemoShop.PAYMENTS, "{\"order\": \"" + key + "\", \"amount\": " + (5 + order * 13 % 200) + "}")
                .withKeys(key)
                .withProperty(CARD, order % FOREIGN_EVERY == 0 ? FOREIGN_CARD : "domestic");
    }
}

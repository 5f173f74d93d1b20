package io.pharos.console.demo;

import io.pharos.client.message.ReceivedMessage;
import java.util.concurrent.TimeoutException;

/** The listeners that fail. They accept any message that the shop has not sent. */
final class Services {
    private Services() {}

    static void ship(ReceivedMessage message) {
        String event = message.tag().orElse("");
        if (event.equals(Orders.PAID) && has(message, Orders.POSTCODE, Orders.UNKNOWN_POSTCODE)) {
            throw new IllegalStateException("no carrier delivers to the postcode " + Orders.UNKNOWN_POSTCODE);
        }
        if (event.equals(Orders.PACKED) && has(message, Orders.KILOGRAMS, Orders.TOO_HEAVY)) {
            throw new IllegalArgumentException("the parcel weighs " + Orders.TOO_HEAVY + " kg, and the limit is 30 kg");
        }
    }

    static void charge(ReceivedMessage message) throws TimeoutException {
        if (message.retries() == 0 && has(message, Orders.CARD, Orders.FOREIGN_CARD)) {
            throw new TimeoutException("the bank has not responded");
        }
    }

    private static boolean has(ReceivedMessage message, String property, String value) {
        return message.property(property).orElse("").equals(value);
    }
}

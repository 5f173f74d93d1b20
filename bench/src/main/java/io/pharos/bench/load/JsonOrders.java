package io.pharos.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Random;
import java.util.UUID;

/** A repeatable sequence of JSON orders with random ids, amounts and items. Not thread-safe. */
public final class JsonOrders {
    private static final List<String> STATES = List.of("CREATED", "PAID", "PACKED", "SHIPPED", "DELIVERED");

    private final Random random = new Random(30);
    private final int bytes;
    private long number;

    /** @param bytes the length of each body, at least 200 */
    public JsonOrders(int bytes) {
        this.bytes = bytes;
    }

    public byte[] next() {
        StringBuilder json = new StringBuilder(bytes)
                .append("{\"order\":")
                .append(10_000_000 + number)
                .append(",\"time\":")
                .append(1_800_000_000_000L + 7 * number++)
                .append(",\"customer\":\"")
                .append(new UUID(random.nextLong(), random.nextLong()))
                .append("\",\"state\":\"")
                .append(STATES.get(random.nextInt(STATES.size())))
                .append("\",\"items\":[");
        while (json.length() < bytes - 50) {
            json.append("{\"sku\":\"P-")
                    .append(random.nextInt(5_000))
                    .append("\",\"count\":")
                    .append(1 + random.nextInt(4))
                    .append(",\"cents\":")
                    .append(random.nextInt(20_000))
                    .append("},");
        }
        json.setCharAt(json.length() - 1, ']');
        return json.append(" ".repeat(bytes - 1 - json.length()))
                .append('}')
                .toString()
                .getBytes(UTF_8);
    }
}

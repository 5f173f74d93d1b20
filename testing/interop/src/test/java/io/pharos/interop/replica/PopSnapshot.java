package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads a broker's latest snapshot of its pop state, which lists the queues in no fixed order. */
final class PopSnapshot {
    private static final int NUMBERS_PER_LEASE = 4;
    private static final int PASSED_OVER = 1;

    private PopSnapshot() {}

    /** Returns the cursor, attempt id and leases of each group's queue, the offsets that it has passed over, and the clients of broadcasts. */
    static Map<String, List<Long>> read(Path store) throws IOException {
        GenerationalFile file = GenerationalFile.sealed(store.resolve("config/state/pop"), 2, FileOps.system());
        ByteBuffer in = ByteBuffer.wrap(file.load().content().orElseThrow()).position(Long.BYTES);
        assertThat(number(in)).as("the format").isEqualTo(1);
        Map<String, List<Long>> queues = new HashMap<>();
        while (in.hasRemaining()) {
            String owner = text(in);
            if (owner.isEmpty()) {
                readEntry(in, queues);
                continue;
            }
            String queue = queue(owner, in);
            List<Long> numbers = new ArrayList<>(List.of(number(in), number(in)));
            for (long left = number(in) * NUMBERS_PER_LEASE; left > 0; left--) {
                numbers.add(number(in));
            }
            queues.put(queue, numbers);
        }
        return queues;
    }

    private static String queue(String owner, ByteBuffer in) {
        return owner + " " + text(in) + " " + number(in) + (owner.endsWith("\0") ? " " + number(in) : "");
    }

    private static void readEntry(ByteBuffer in, Map<String, List<Long>> entries) {
        if (number(in) == PASSED_OVER) {
            entries.put(
                    "passed over in " + queue(text(in), in),
                    Stream.generate(() -> number(in)).limit(2 * number(in)).toList());
            return;
        }
        String subscription = text(in) + " " + text(in);
        for (long left = number(in); left > 0; left--) {
            entries.put("client of " + subscription + " " + text(in), List.of(number(in)));
        }
    }

    private static String text(ByteBuffer in) {
        byte[] bytes = new byte[(int) number(in)];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }

    /** A zigzag varint. */
    private static long number(ByteBuffer in) {
        long value = 0;
        byte next;
        int shift = 0;
        do {
            next = in.get();
            value |= (next & 0x7FL) << shift;
            shift += 7;
        } while (next < 0);
        return (value >>> 1) ^ -(value & 1);
    }
}

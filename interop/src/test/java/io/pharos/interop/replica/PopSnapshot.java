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

/** Reads a broker's latest snapshot of its pop state, which lists the queues in no fixed order. */
final class PopSnapshot {
    private static final int NUMBERS_PER_LEASE = 4;

    private PopSnapshot() {}

    /** Returns the cursor, attempt id and leases of each group's queue. */
    static Map<String, List<Long>> read(Path store) throws IOException {
        GenerationalFile file = GenerationalFile.sealed(store.resolve("config/state/pop"), 2, FileOps.system());
        ByteBuffer in = ByteBuffer.wrap(file.load().content().orElseThrow()).position(Long.BYTES);
        assertThat(number(in)).as("the format").isEqualTo(1);
        Map<String, List<Long>> queues = new HashMap<>();
        while (in.hasRemaining()) {
            String queue = text(in) + " " + text(in) + " " + number(in);
            List<Long> numbers = new ArrayList<>(List.of(number(in), number(in)));
            for (long left = number(in) * NUMBERS_PER_LEASE; left > 0; left--) {
                numbers.add(number(in));
            }
            queues.put(queue, numbers);
        }
        return queues;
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

package io.pharos.broker.consume.pop.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The compact tables behave as the JDK's collections under seeded changes. */
class KeyTablesTest {
    @ParameterizedTest
    @ValueSource(ints = {20, 500, 30_000})
    void longMap(int keys) {
        Random random = new Random(keys);
        LongMap map = new LongMap();
        Map<Long, Long> model = new HashMap<>();
        long[] pool = random.longs(keys).toArray();
        for (int step = 0; step < 200_000; step++) {
            long key = pool[random.nextInt(keys)];
            long value = step < 100_000 ? random.nextInt(4) : 0;
            assertThat(map.put(key, value)).isEqualTo(Objects.requireNonNullElse(model.put(key, value), 0L));
        }
        assertThat(map.bytes()).isLessThan(200_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 70, 400})
    void offsetSet(int maxRun) {
        Random random = new Random(maxRun);
        OffsetSet set = new OffsetSet();
        NavigableSet<Long> model = new TreeSet<>();
        long end = 1L << 40;
        for (int step = 0; step < 5_000; step++) {
            int length = random.nextInt(maxRun);
            long near = end - random.nextInt(20 * maxRun);
            if (random.nextInt(6) == 0) {
                end += random.nextInt(maxRun) + (long) length;
                set.append(end - length, end);
                LongStream.range(end - length, end).forEach(model::add);
            } else {
                set.remove(near, near + length);
                model.subSet(near, near + length).clear();
            }
            if (step % 500 == 0) {
                Encoder out = new Encoder();
                set.write(out);
                set = new OffsetSet();
                set.load(new Decoder(ByteBuffer.wrap(out.toBytes())));
            }
            assertThat(set.size()).isEqualTo(model.size());
            assertThat(set.contains(near - 1)).isEqualTo(model.contains(near - 1));
            assertThat(set.ceiling(near)).isEqualTo(Objects.requireNonNullElse(model.ceiling(near), Long.MAX_VALUE));
        }
    }
}

package io.pharos.broker.consume.pop;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LeasesTest {
    @Test
    void behavesLikeASortedMapAndSurvivesEncoding() {
        Random random = new Random(7);
        Leases leases = new Leases();
        TreeMap<Long, Lease> model = new TreeMap<>();
        long next = 0;
        for (int step = 0; step < 60_000; step++) {
            Long some = model.ceilingKey(random.nextLong(next + 1));
            int growth = step / 5_000 % 2 == 0 ? 6 : 2;
            int dice = random.nextInt(10);
            if (dice < growth || some == null) {
                next += 1 + random.nextInt(3);
                model.put(next, new Lease(next, random.nextLong(), random.nextInt(100_000), dice));
                leases.add(model.get(next));
            } else if (dice < 9) {
                leases.remove(model.remove(some).offset());
                assertThat(leases.find(some)).isNull();
            } else {
                model.put(some, new Lease(some, step, random.nextInt(100_000), 0));
                leases.replace(model.get(some));
                long now = random.nextInt(1_000);
                assertThat(leases.expired(now, 5, offset -> offset % 7 == 0))
                        .isEqualTo(model.values().stream()
                                .filter(lease -> lease.isExpired(now) && lease.offset() % 7 != 0)
                                .limit(5)
                                .toList());
                assertThat(leases.lowestOffset()).isEqualTo(model.firstKey());
            }
            if (step % 1_000 == 0) {
                Encoder out = new Encoder();
                leases.write(out);
                leases = Leases.read(new Decoder(ByteBuffer.wrap(out.toBytes())));
                assertThat(leases.stream().toList()).isEqualTo(List.copyOf(model.values()));
            }
        }
    }
}

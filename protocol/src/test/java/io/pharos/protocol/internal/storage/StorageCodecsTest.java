package io.pharos.protocol.internal.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StorageCodecsTest {
    private final Random random = new Random(30);

    private String text() {
        return random.ints(random.nextInt(12), 0, 0xD7FF)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
    }

    private long number() {
        return random.nextLong() >> random.nextInt(64);
    }

    @Test
    void everyStatusSurvivesItsEncoding() {
        for (int i = 0; i < 200; i++) {
            StorageStatus.Tier tier = new StorageStatus.Tier(
                    text(),
                    number(),
                    number(),
                    number(),
                    number(),
                    number(),
                    random.nextBoolean(),
                    number(),
                    text(),
                    text());
            List<StorageStatus.Topic> topics = Stream.generate(() -> new StorageStatus.Topic(
                            text(),
                            number(),
                            random.nextBoolean(),
                            number(),
                            number(),
                            number(),
                            number(),
                            true,
                            random.nextLong()))
                    .limit(i % 4)
                    .toList();
            StorageStatus status = new StorageStatus(
                    number(),
                    number(),
                    number(),
                    number(),
                    number(),
                    number(),
                    i % 3 == 0 ? null : tier,
                    topics,
                    Collections.nCopies(
                            i % 2,
                            new StorageStatus.Hold(
                                    text(), text(), random.nextBoolean(), number(), number(), number(), number())));
            VerifyTier.Answer answer = new VerifyTier.Answer(
                    number(),
                    number(),
                    number(),
                    number(),
                    number(),
                    Stream.generate(this::text).limit(i % 3).toList());

            assertThat(StorageStatus.decode(ByteBuffer.wrap(status.encode()))).isEqualTo(status);
            assertThat(VerifyTier.Answer.decode(ByteBuffer.wrap(answer.encode())))
                    .isEqualTo(answer);
        }
    }

    @Test
    void membersOfANewerBrokerAreSkipped() {
        StorageStatus status = StorageStatus.decode(UTF_8.encode("{\"later\":{\"localBytes\":[1]},\"localBytes\":7}"));

        assertThat(status.localBytes()).isEqualTo(7);
        assertThat(status.holds()).isEmpty();
    }
}

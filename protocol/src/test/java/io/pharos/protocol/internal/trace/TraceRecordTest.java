package io.pharos.protocol.internal.trace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TraceRecordTest {
    private static String text(Random random) {
        String alphabet = "a1 \0\1\2é𝄞-";
        return random.ints(random.nextInt(400), 0, alphabet.length())
                .mapToObj(at -> alphabet.substring(at, at + 1))
                .collect(Collectors.joining());
    }

    @Test
    void fieldsAreInApacheRocketMqsOrder() {
        TraceRecord.Subject subject = new TraceRecord.Subject("R", "g", "T", "id", "tag", "k1 k2");

        assertThat(Stream.of(
                                subject.sent(5, "b:1", 10, 2, TraceRecord.MessageType.DELAYED, "off"),
                                subject.received(6, "req", 1),
                                subject.processed(7, "req", 3, false),
                                subject.ended(8, "b:1", true, false))
                        .map(record -> String.join("|", record.fields())))
                .containsExactly(
                        "Pub|5|R|g|T|id|tag|k1 k2|b:1|10|2|3|off|true",
                        "SubBefore|6|R|g|req|id|1|k1 k2",
                        "SubAfter|req|id|3|false|k1 k2|4|7|g",
                        "EndTransaction|8|R|g|T|id|tag|k1 k2|b:1|2|id|COMMIT_MESSAGE|false");
    }

    @Test
    void anyTextStaysInItsFieldAndBatchesFitIntoAMessage() {
        Random random = new Random(1);
        TraceBuffer buffer = new TraceBuffer();
        List<TraceRecord> offered = new ArrayList<>();
        while (true) {
            TraceRecord record = new TraceRecord.Subject(
                            text(random), text(random), text(random), text(random), text(random), text(random))
                    .sent(1, text(random), 1, 1, TraceRecord.MessageType.NORMAL, text(random));
            if (!buffer.offer("", record)) {
                break;
            }
            offered.add(record);
        }

        List<TraceBuffer.Batch> batches = buffer.drain();

        assertThat(batches.stream()
                        .flatMap(batch -> TraceRecord.parse(batch.body()).stream())
                        .toList())
                .isEqualTo(offered)
                .allMatch(record -> record.type() == TraceRecord.Type.PUB);
        assertThat(batches).allSatisfy(batch -> {
            assertThat(batch.body().getBytes(UTF_8).length).isLessThan(128_000);
            assertThat(String.join(" ", batch.keys()).getBytes(UTF_8).length).isLessThan(30_000);
        });
    }

    @Test
    void malformedRecordsHaveNoType() {
        assertThat(TraceRecord.parse("Pub\1x\2Other\1" + "1\1".repeat(20) + "\2Pub" + "\1late".repeat(13)))
                .hasSize(3)
                .allMatch(record -> record.type() == null
                        && record.millis() < 0
                        && record.keys().isEmpty());
    }
}

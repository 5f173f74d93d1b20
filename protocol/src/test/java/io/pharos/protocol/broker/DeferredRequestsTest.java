package io.pharos.protocol.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.extension.RemoveTimers;
import io.pharos.protocol.extension.ResolveTransaction;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.message.RecallHandle;
import io.pharos.protocol.message.SysFlag;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The requests about transactions and timers: seeded round trips, and corrupted input. */
class DeferredRequestsTest {
    private static final int ROUNDS = 2_000;

    private final Random random = new Random(19);

    private String word() {
        return "w" + Long.toString(random.nextLong() >>> random.nextInt(1, 64), Character.MAX_RADIX)
                + (random.nextBoolean() ? "" : "中");
    }

    private long offset() {
        return random.nextLong() >>> random.nextInt(1, 64);
    }

    @Test
    void requestsSurviveARoundTrip() {
        for (int i = 0; i < ROUNDS; i++) {
            for (Request request : List.of(
                    new EndTransaction(
                            word(),
                            word(),
                            offset(),
                            offset(),
                            random.nextBoolean() ? SysFlag.COMMIT : SysFlag.ROLLBACK,
                            random.nextBoolean(),
                            word()),
                    new CheckTransactionState(
                            word(),
                            word(),
                            offset(),
                            offset(),
                            word(),
                            word(),
                            ByteBuffer.wrap(word().getBytes(UTF_8))),
                    new ResumeCheckHalfMessage(word()),
                    new RecallMessage(word(), word(), word()),
                    new ListTransactions(word(), null, offset()),
                    new ResolveTransaction(word(), random.nextBoolean()),
                    new ListTimers(new TimerKey(random.nextLong(), offset())),
                    new RemoveTimers(Stream.generate(() -> new TimerKey(offset(), offset()))
                            .limit(i % 5)
                            .toList()))) {
                Command command = Command.request(request.spec().code(), 1, request.toExt(), request.body());
                assertThat(request.spec().decode(command)).isEqualTo(request);
            }
        }
    }

    @Test
    void handlesRoundTripAndCorruptedOnesAreRefusedOrRead() {
        assertThat(RecallHandle.parse(Base64.getUrlEncoder().encodeToString("v1 T broker-a 1001 KEY".getBytes(UTF_8))))
                .isEqualTo(new RecallHandle("T", "broker-a", 1_001, "KEY", -1));
        for (int i = 0; i < ROUNDS; i++) {
            RecallHandle handle = new RecallHandle(word(), word(), offset(), word() + " #" + word(), offset());
            assertThat(RecallHandle.parse(handle.text())).isEqualTo(handle);
            String corrupted = new String(corrupt(handle.text().getBytes(UTF_8)), UTF_8);
            Throwable failure = catchThrowable(() -> RecallHandle.parse(corrupted));
            if (failure != null) {
                assertThat(failure).hasMessageContaining("recall handle is invalid");
            }
        }
    }

    @Test
    void pagesRoundTripAndCorruptedOnesAreRefusedOrRead() {
        for (int i = 0; i < ROUNDS; i++) {
            List<ListTransactions.Transaction> page = Stream.generate(() ->
                            new ListTransactions.Transaction(word() + "\"\n", word(), word(), offset(), offset(), 3))
                    .limit(i % 4)
                    .toList();
            byte[] encoded = ListTransactions.encodePage(page);
            assertThat(ListTransactions.decodePage(ByteBuffer.wrap(encoded))).isEqualTo(page);
            ByteBuffer corrupted = ByteBuffer.wrap(corrupt(encoded));
            Throwable failure = catchThrowable(() -> ListTransactions.decodePage(corrupted));
            assertThat(failure == null || failure instanceof RequestFailed)
                    .as("%s", failure)
                    .isTrue();
            assertThatThrownBy(() -> ListTimers.decodePage(corrupted)).isInstanceOf(RequestFailed.class);
        }
    }

    private byte[] corrupt(byte[] bytes) {
        byte[] copy = Arrays.copyOf(bytes, random.nextBoolean() ? bytes.length : 1 + random.nextInt(bytes.length));
        copy[random.nextInt(copy.length)] = (byte) random.nextInt(256);
        return copy;
    }
}

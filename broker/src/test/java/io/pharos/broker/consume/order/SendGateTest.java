package io.pharos.broker.consume.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.order.GetSlots.Placement;
import io.pharos.protocol.internal.order.KeyedSend;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.remoting.Exchange;
import io.pharos.testkit.ManualClock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The gate of broker group b, in an untyped topic that group a has too. */
class SendGateTest {
    private static final String STORED = "stored";
    private static final TopicConfig TOPIC = new TopicConfig("T", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of());

    private final ManualClock clock = new ManualClock();
    private final CutTable table = new CutTable();
    private int permissionOfA = Permission.WRITE;
    private final SendGate gate =
            new SendGate(table, name -> TOPIC, name -> CompletableFuture.completedFuture(Optional.of(route())), clock);

    private TopicRoute route() {
        BrokerData master = new BrokerData("cluster", "a", new TreeMap<>(Map.of(0L, "a:1")), null, false);
        return new TopicRoute(
                List.of(master), List.of(new QueueData("a", 1, 1, permissionOfA, 0)), Map.of(), null, null);
    }

    private void record(String slots, Placement... formulas) {
        SlotMove move = new SlotMove(
                Slots.NONE, Slots.parse(slots), false, List.of(), null, SlotMove.Kind.RECORD, List.of(formulas));
        table.apply(
                ByteBuffer.wrap(CutTable.put("T", Cut.of(move, "b", List.of()).opened(List.of()))), 0);
    }

    /** Completes with {@link #STORED}, or with the slots of the refusal. */
    private CompletableFuture<String> send(long version, boolean byJumpHash) {
        SendMessage send = new SendMessage(
                SendMessage.Form.SHORT, "shop", "T", "T", 4, 0, 0, 1, 0, "", 0, false, null, false, Command.NO_BODY);
        Command command = Command.request(0, 0, new KeyedSend(send, version, byJumpHash).toExt(), Command.NO_BODY);
        return gate.send(send, new Exchange(null, command, null), () -> CompletableFuture.completedFuture(Reply.OK))
                .handle((reply, failure) -> reply != null ? STORED : ((RequestFailed) failure.getCause()).remark())
                .toCompletableFuture();
    }

    @Test
    void firstKeyOfPharosClientWaitsForNothing() {
        assertThat(send(0, false)).isCompletedWithValue(STORED);
        assertThat(gate.isUrgent("T")).isFalse();
    }

    @Test
    void eachNewFormulaWaitsForTheMastersOnceGrpcSendsKeys() {
        assertThat(send(0, true)).isCompletedWithValue("0 false ");
        record("5 false a:1;b:1", Placement.JUMP_HASH);
        gate.admit("T");
        assertThat(send(5, true)).isCompletedWithValue(STORED);

        assertThat(send(5, false)).isCompletedWithValue("5 false a:1;b:1");
        gate.admit("T");
        assertThat(send(5, false)).isCompletedWithValue(STORED);
    }

    @Test
    void sendGoesOnIfTheMastersDoNotRespond() {
        assertThat(send(0, true)).isCompletedWithValue("0 false ");

        clock.advance(Duration.ofMillis(1_500));

        assertThat(send(0, true)).isCompletedWithValue(STORED);
    }

    @Test
    void recordedFormulaDoesNotWaitAfterARestart() {
        record("5 false a:1;b:1", Placement.JUMP_HASH);

        assertThat(send(5, true)).isCompletedWithValue(STORED);
    }

    /** The client of Pharos 1.3.0 and 1.4.0 would keep slots that name the closed group, and never ask again. */
    @Test
    void refusalWaitsOnceForTheSlotsOfAClosedGroupToMove() {
        record("5 false a:1;b:1");
        assertThat(send(0, false)).isCompletedWithValue("5 false a:1;b:1");
        permissionOfA = Permission.READ;

        CompletableFuture<String> refusal = send(0, false);

        assertThat(gate.isUrgent("T")).isTrue();
        assertThat(refusal.join()).isEqualTo("5 false a:1;b:1");
        gate.admit("T");
        assertThat(send(0, false)).as("as with a full disk").isCompletedWithValue("5 false a:1;b:1");
        assertThat(gate.isUrgent("T")).isFalse();
    }
}

package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.interop.replica.Inspector.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checks of the cluster fault test fail for each kind of error that they are meant to find. */
class CheckerTest {
    private static final String FIRST = "ORDERED 1 1000";
    private static final String SECOND = "ORDERED 2 1000";

    private final Promises promises = new Promises();

    @BeforeEach
    void acknowledgeTwoMessages() {
        promises.acknowledge(FIRST, true);
        promises.acknowledge(SECOND, false);
    }

    private static Map<Position, String> queue(String... bodies) {
        return IntStream.range(0, bodies.length)
                .boxed()
                .collect(Collectors.toMap(offset -> new Position(0, offset), offset -> bodies[offset]));
    }

    private void assertFails(String reason, String... stored) {
        assertThatThrownBy(() -> promises.check(queue(stored)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(reason);
    }

    @Test
    void storedMessagesMustKeepThePromises() {
        promises.check(queue(FIRST, SECOND, SECOND, "PLAIN 3 1000"));

        assertFails("acknowledged and lost", FIRST);
        assertFails("delivered twice", FIRST, FIRST, SECOND);
        assertFails("ordered messages", SECOND, FIRST);
        assertFails("ROLLED_BACK 3", FIRST, SECOND, "ROLLED_BACK 3 1000");
    }

    @Test
    void aMessageThatWasReadMustStayAtItsPosition() {
        promises.consume(new Position(0, 2), "PLAIN 3 1000", 1000);
        assertFails("PLAIN 3", FIRST, SECOND);

        promises.consume(new Position(0, 2), "PLAIN 4 1000", 1000);
        assertFails("and then PLAIN 4", FIRST, SECOND, "PLAIN 3 1000");
    }

    @Test
    void missingAndEarlyDeliveriesFail() {
        promises.consume(new Position(0, 0), FIRST, 999);

        assertThatThrownBy(promises::assertAllConsumed).hasMessageContaining(SECOND);
        assertFails("delivered early", FIRST, SECOND);
    }

    @Test
    void aConsumerMustReceiveWhatIsExpectedAndNothingForbidden() {
        Deliveries deliveries = new Deliveries();
        deliveries.expect("sent");
        deliveries.forbid("recalled");
        assertThatThrownBy(deliveries::check).hasMessageContaining("not delivered");

        deliveries.receive("sent");
        deliveries.check();

        deliveries.receive("recalled");
        assertThatThrownBy(deliveries::check).hasMessageContaining("recalled");
    }

    @Test
    void differentMissingAndEmptyStateFails() {
        Map<String, Integer> state = Map.of("orders", 4, "refunds", 1);
        ReplicaState part = ReplicaState.TOPICS;
        part.assertEqual(Map.of("a", state, "b", state));

        assertThatThrownBy(() -> part.assertEqual(Map.of("a", state, "b", Map.of("orders", 8, "refunds", 1))))
                .hasMessageContaining("orders: {a=4, b=8}");
        assertThatThrownBy(() -> part.assertEqual(Map.of("a", Map.of("orders", 4), "b", state)))
                .hasMessageContaining("refunds: {a=null, b=1}");
        assertThatThrownBy(() -> part.assertEqual(Map.of("a", Map.of(), "b", Map.of())))
                .hasMessageContaining("not to be empty");
    }

    @Test
    void logsMayDifferOnlyAfterTheirEnd(@TempDir Path directory) throws IOException {
        Path segment = Files.writeString(directory.resolve("a"), "records.");
        Path copy = Files.writeString(directory.resolve("b"), "records?");
        Inspector.assertEqualBytes(segment, copy, 7);

        assertThatThrownBy(() -> Inspector.assertEqualBytes(segment, copy, 8)).hasMessageContaining("at byte 7");
    }
}

package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.NotifyConsumerIdsChanged;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Reply;
import io.pharos.testkit.LogLines;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ClientCallsTest {
    private final ManualClock clock = new ManualClock();
    private final ClientCalls calls = new ClientCalls(clock);
    private final FakeConnection connection = new FakeConnection(1, clock);
    private final Member member = new Member(
            new Session(connection, "c1\nc2", Language.JAVA, 0),
            new Membership("g", null, null, null, false, new TreeMap<>()),
            true,
            0,
            0);

    @Test
    void memberIsNotifiedOverItsConnection() {
        calls.tell(member, "g");

        assertThat(connection.received).containsExactly(new NotifyConsumerIdsChanged("g"));
        assertThat(calls.notices()).isOne();
    }

    @Test
    void anyResponseCompletesAProbeAndAClosedConnectionFailsIt() {
        CompletionStage<?> first = calls.ask(connection);
        CompletionStage<?> second = calls.ask(connection);
        assertThat(connection.received).hasOnlyElementsOfType(GetConsumerRunningInfo.class);

        connection.calls.get(0).complete(Command.response(1, Reply.failed(1, "not in this consumer")));
        connection.calls.get(1).completeExceptionally(new IOException("closed"));

        assertThat(first.toCompletableFuture()).isCompleted();
        assertThat(second.toCompletableFuture()).isCompletedExceptionally();
        assertThat(calls.questions()).isEqualTo(2);
        assertThat(calls.answers()).isOne();
    }

    @Test
    void membershipEventsAreCountedByCauseAndLoggedWithALimit() {
        try (LogLines lines = new LogLines(ClientCalls.class.getName())) {
            calls.joined("g", member);
            calls.duplicate("c1", connection, new FakeConnection(2, clock), "both suffer");
            for (int i = 0; i < 500; i++) {
                calls.left("g", member, Leaving.SILENT);
            }

            assertThat(lines.of("consumer joined")).singleElement().asString().doesNotContain("\n");
            assertThat(lines.of("client id used twice"))
                    .singleElement()
                    .asString()
                    .contains("client=[c1]", "both suffer", "instanceName");
            assertThat(lines.of("consumer left")).hasSize(98);
        }
        assertThat(calls.joins()).isOne();
        assertThat(calls.leaves(Leaving.SILENT)).isEqualTo(500);
        assertThat(calls.leaves(Leaving.UNREGISTERED)).isZero();
    }
}

package io.pharos.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.SerializeType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Apache's Go client 2.1.2 treats every response to a send-back as success, and then commits past the message. */
class SendBackResponseTest {
    @ParameterizedTest
    @CsvSource({"GO, 0, true", "GO, 1, false", "GO, 14, false", "GO, 16, false", "JAVA, 14, true", "CPP, 14, true"})
    void onlyAFailureIsWithheldAndOnlyFromGo(Language language, int code, boolean responds) throws Exception {
        RequestTable table = RequestTable.builder()
                .onEventLoop(
                        SendBack.SPEC,
                        Handler.answering(
                                (request, exchange) -> code == 0 ? Reply.OK : Reply.failed(code, "not stored")))
                .build();
        RemotingServerConfig config =
                RemotingServerConfig.builder().bindAddress("127.0.0.1").build();
        SendBack sendBack = new SendBack(0, "billing", 0, "id", "orders", false, 16);
        Command command =
                new Command(SendBack.SPEC.code(), language, 317, 1, 0, null, sendBack.toExt(), Command.NO_BODY);
        try (EventLoop scheduler = new EventLoop("test-scheduler");
                RemotingServer server = RemotingServer.builder(config, table, Clock.system(), scheduler)
                        .start();
                Raw peer = new Raw(server.port())) {
            // The second request is unknown here. Both run on the event loop, so their responses keep their order.
            peer.send(Raw.join(FrameCodec.encode(command, SerializeType.JSON), Raw.echo(2)));

            if (responds) {
                assertThat(peer.read())
                        .extracting(Command::opaque, Command::code)
                        .containsExactly(1, code);
            }
            assertThat(peer.read()).extracting(Command::opaque, Command::code).containsExactly(2, 3);
        }
    }
}

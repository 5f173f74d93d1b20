package io.pharos.admin.internal.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.storage.UnsearchedTier;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RemotingServer;
import io.pharos.remoting.RemotingServerConfig;
import io.pharos.remoting.RequestTable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Against a broker that searches ten milliseconds of its tier for each request, and finds nothing. */
class KeyPagesTest {
    private final List<Long> requestedEnds = new CopyOnWriteArrayList<>();

    private void search(long toMillis) throws IOException {
        RequestTable table = RequestTable.builder()
                .onEventLoop(QueryMessage.SPEC, Handler.answering((query, exchange) -> {
                    requestedEnds.add(query.endTimestamp());
                    long rest = query.endTimestamp() - 10;
                    ExtFields fields =
                            rest < 0 ? ExtFields.EMPTY : ExtFields.of(UnsearchedTier.FIELD, Long.toString(rest));
                    return new Reply(ResponseCode.QUERY_NOT_FOUND, "", fields, Command.NO_BODY);
                }))
                .build();
        RemotingServerConfig config = RemotingServerConfig.builder()
                .bindAddress("127.0.0.1")
                .listenPort(0)
                .eventLoopThreads(1)
                .build();
        try (EventLoop timer = new EventLoop("test");
                RemotingServer server = RemotingServer.builder(config, table, Clock.system(), timer)
                        .start();
                AdminClient client = new AdminClient(
                        new AdminConfig(List.of("127.0.0.1:" + server.port()), Duration.ofMinutes(1), null, null),
                        Clock.system())) {
            KeyPages.search(
                    new BrokerClient(client, new BrokerRef("cluster", "b", "127.0.0.1:" + server.port(), List.of())),
                    new QueryMessage("T", "key", 1, 0, toMillis, "K", null, false),
                    count -> count > 0,
                    record -> {});
        }
    }

    @Test
    void searchContinuesWhereTheBrokerStopped() throws IOException {
        search(25);
        assertThat(requestedEnds).containsExactly(25L, 15L, 5L);
    }

    @Test
    void longSearchEndsAndNamesWhatItLeftOut() {
        assertThatThrownBy(() -> search(1_150)).hasMessageContainingAll("incomplete", "1970-01-01T00:00:01Z");
    }
}

package io.pharos.nameserver.handler;

import static io.pharos.nameserver.handler.Brokers.master;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.extension.GetDecisions;
import io.pharos.protocol.extension.GetDivergence;
import io.pharos.protocol.extension.PeerNews;
import io.pharos.protocol.extension.PeerReport;
import io.pharos.protocol.extension.SeenBroker;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.namesrv.AddWritePermission;
import io.pharos.protocol.namesrv.WipeWritePermission;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerHandlersTest {
    private static final SeenBroker A = new SeenBroker("c1", "a", 0, "a:10911");

    @TempDir
    private Path directory;

    private HandlerFixture server;

    @BeforeEach
    void open() throws Exception {
        server = new HandlerFixture(directory);
        server.register(master("a", "orders"));
    }

    @Test
    @Tag("31004")
    void peerReceivesAllDecisionsAndBrokers() {
        server.call(new WipeWritePermission("a"));
        server.call(new AddWritePermission("a"));

        PeerNews news = PeerNews.decode(server.call(new GetDecisions(null)).body());

        assertThat(news.node()).isEqualTo("n1");
        assertThat(news.nowMillis()).isEqualTo(server.clock.wallMillis());
        assertThat(news.brokers()).containsExactly(A);
        assertThat(news.decisions()).singleElement().satisfies(decision -> {
            assertThat(decision.key()).isEqualTo(FenceKey.broker("c1", "a"));
            assertThat(decision.fenced()).as("lifted fences are included").isFalse();
        });
    }

    @Test
    @Tag("31005")
    void divergenceIsReportedWhenItPersists() {
        SeenBroker b = new SeenBroker("c1", "b", 0, "b:10911");
        assertThat(report()).isEqualTo(new PeerReport.Entry("n2:9876", "unasked", null, List.of(), List.of()));

        server.peerResponses.put(
                "n2:9876", Reply.ok(new PeerNews("n2", 1, List.<FenceDecision>of(), List.of(b)).encode()));
        server.peers.poll();
        assertThat(report()).isEqualTo(new PeerReport.Entry("n2:9876", "answering", 0L, List.of(), List.of()));

        server.peers.poll();
        assertThat(report()).isEqualTo(new PeerReport.Entry("n2:9876", "answering", 0L, List.of(b), List.of(A)));
    }

    private PeerReport.Entry report() {
        return PeerReport.decode(server.call(new GetDivergence()).body())
                .fellows()
                .get(0);
    }
}

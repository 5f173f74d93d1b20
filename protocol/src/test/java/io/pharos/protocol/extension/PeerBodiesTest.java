package io.pharos.protocol.extension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The bodies that peer name servers exchange, and the peer report for operators. */
class PeerBodiesTest {
    private static final SeenBroker A = new SeenBroker("c", "a", 0, "h:1");
    private static final SeenBroker B = new SeenBroker("c", "b", -1, "[::1]:2");
    private static final String A_TEXT = "{\"cluster\":\"c\",\"brokerName\":\"a\",\"brokerId\":0,\"address\":\"h:1\"}";

    @Test
    void peerStateFormatIsPinned() {
        FenceDecision lifted = new FenceDecision(
                FenceKey.topic("t"), new Stamp(8, 0, "n1"), false, 9, new FenceDecision.By("h:1", null), "", null);
        PeerNews news = new PeerNews("n1", 10, List.of(lifted), List.of(A));

        assertThat(new String(news.encode(), StandardCharsets.UTF_8))
                .isEqualTo("{\"node\":\"n1\",\"now\":10,\"decisions\":[{\"topic\":\"t\",\"stamp\":\"8-0-n1\","
                        + "\"fenced\":false,\"since\":9,\"address\":\"h:1\"}],\"brokers\":[" + A_TEXT + "]}");
        assertThat(PeerNews.decode(ByteBuffer.wrap(news.encode()))).isEqualTo(news);
    }

    @Test
    void brokerListIsOptionalAndLimited() {
        PeerNews withoutBrokers = new PeerNews("n1", 10, List.of(), null);
        assertThat(PeerNews.decode(ByteBuffer.wrap(withoutBrokers.encode()))).isEqualTo(withoutBrokers);

        List<SeenBroker> many = IntStream.rangeClosed(0, PeerNews.MAX_BROKERS)
                .mapToObj(i -> new SeenBroker("c", "b" + i, 0, "h:1"))
                .toList();
        byte[] body = new PeerNews("n1", 10, List.of(), many).encode();
        assertThatThrownBy(() -> PeerNews.decode(ByteBuffer.wrap(body)))
                .hasMessageContaining("5001 brokers are named, at most 5000");
    }

    @Test
    void peerReportFormatIsPinned() {
        PeerReport report = new PeerReport(List.of(
                new PeerReport.Entry("n2:1", "answering", 5L, List.of(A), List.of(B)),
                new PeerReport.Entry("n3:1", "unasked", null, List.of(), List.of())));

        assertThat(new String(report.encode(), StandardCharsets.UTF_8))
                .startsWith(
                        "{\"fellows\":[{\"address\":\"n2:1\",\"state\":\"answering\",\"ageMillis\":5,\"missingHere\":["
                                + A_TEXT + "],\"missingThere\":[")
                .endsWith("{\"address\":\"n3:1\",\"state\":\"unasked\",\"missingHere\":[],\"missingThere\":[]}]}");
        assertThat(PeerReport.decode(ByteBuffer.wrap(report.encode()))).isEqualTo(report);
    }
}

package io.pharos.nameserver.handler;

import static io.pharos.nameserver.handler.Brokers.broker;
import static io.pharos.nameserver.handler.Brokers.master;
import static io.pharos.nameserver.handler.Brokers.registration;
import static io.pharos.nameserver.handler.Brokers.topics;
import static io.pharos.nameserver.handler.HandlerFixture.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.extension.ExplainRoute;
import io.pharos.protocol.extension.FenceDecision;
import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.extension.RouteExplanation;
import io.pharos.protocol.extension.SetFence;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicRoute;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("31020")
class ExplainHandlerTest {
    @TempDir
    private Path directory;

    private HandlerFixture server;

    @BeforeEach
    void open() throws Exception {
        server = new HandlerFixture(directory);
        server.register(master("a", "orders"));
        server.register(broker("c1", "b", 0, "b:10911", "z2", registration(topics("orders"))));
    }

    @Test
    void explanationShowsTheAuthorAndReasonOfAFence() {
        server.call(new SetFence(null, "a", null, "drain", null));

        RouteExplanation explained = explain(new ExplainRoute("orders", null, null));

        assertThat(explained.question().topic()).isEqualTo("orders");
        RouteExplanation.Broker a = explained.brokers().get(0);
        assertThat(a.queues().answered()).isEqualTo(4);
        assertThat(a.members().get(0).peer()).isEqualTo(server.peer.peer());
        FenceDecision fence = a.queues().fences().get(0);
        assertThat(fence.key()).isEqualTo(FenceKey.broker("c1", "a"));
        assertThat(fence.reason()).isEqualTo("drain");
        assertThat(fence.by().address()).isEqualTo(server.peer.peer());
    }

    @Test
    void explanationMatchesTheRouteResponse() {
        server.call(new SetFence(null, "a", "orders", "drain", null));
        Reply response = server.call(server.peer, Command.VERSION, new GetRouteInfo("orders", true, true, "z2", null));
        TopicRoute route = RouteCodec.decode(response.body());

        RouteExplanation explained = explain(new ExplainRoute("orders", null, "z2"));

        assertThat(route.brokers()).singleElement().extracting("brokerName").isEqualTo("b");
        assertThat(explained.brokers())
                .filteredOn(broker -> broker.leftOut() == null)
                .singleElement()
                .satisfies(broker -> {
                    assertThat(broker.brokerName()).isEqualTo("b");
                    assertThat(broker.queues().answered())
                            .isEqualTo(route.queues().get(0).permission());
                });
        assertThat(explained.revision())
                .isEqualTo(GetRouteInfo.Answer.from(response.ext()).revision());
    }

    @Test
    void explanationNamesTheKeyThatRejectsAClient() {
        RouteExplanation explained = explain(new ExplainRoute("orders", "10.0.0.1:5000", null));
        assertThat(explained.outcome().result()).isEqualTo("not_allowed");
        assertThat(explained.outcome().code()).isEqualTo(16);
        assertThat(explained.outcome().summary())
                .isEqualTo("the client is not among the addresses that may query routes (clientAllow)");
        for (String fine : new String[] {"192.168.0.1", "192.168.0.1:9", "[::1]", "[::1]:9", " "}) {
            assertThat(explain(new ExplainRoute("orders", fine, null)).outcome().result())
                    .isEqualTo("found");
        }
    }

    @Test
    void missingTopicIsExplainedWithASuccessResponse() {
        RouteExplanation explained = explain(new ExplainRoute("nobody", null, null));
        assertThat(explained.outcome().result()).isEqualTo("not_found");
        assertThat(explained.outcome().cause()).isEqualTo("just_started");
        assertThat(server.call(new GetRouteInfo("nobody", true, false, null, null))
                        .remark())
                .contains(explained.outcome().summary());
    }

    @Test
    void invalidFieldsAreRejectedByName() {
        assertRefused(
                server.call(ExplainRoute.SPEC.code(), ExtFields.EMPTY),
                1,
                "EXPLAIN_ROUTE: header field topic is missing; it is mandatory");
        assertRefused(
                server.call(new ExplainRoute("", null, null)),
                1,
                "EXPLAIN_ROUTE: header field topic is []; it is mandatory");
        assertRefused(
                server.call(new ExplainRoute("t".repeat(5_000), null, null)),
                1,
                "EXPLAIN_ROUTE: header field topic is [tt");
        assertRefused(
                server.call(new ExplainRoute("orders", null, "z".repeat(256))),
                1,
                "EXPLAIN_ROUTE: header field zone is [zz");
        for (String wrong : new String[] {"somewhere", "somewhere:10", "10.0.0:1", "300.1.1.1", "::1"}) {
            assertRefused(
                    server.call(new ExplainRoute("orders", wrong, null)),
                    1,
                    "EXPLAIN_ROUTE: header field clientAddress is [" + wrong + "]; it must be 10.1.2.3, ");
        }
    }

    private RouteExplanation explain(ExplainRoute request) {
        Reply response = server.call(request);
        assertThat(response.code()).as(String.valueOf(response.remark())).isZero();
        return RouteExplanation.decode(response.body());
    }
}

package io.pharos.nameserver.handler;

import static io.pharos.nameserver.handler.Brokers.broker;
import static io.pharos.nameserver.handler.Brokers.master;
import static io.pharos.nameserver.handler.Brokers.registration;
import static io.pharos.nameserver.handler.Brokers.slave;
import static io.pharos.nameserver.handler.Brokers.topic;
import static io.pharos.nameserver.handler.Brokers.topics;
import static io.pharos.nameserver.handler.Brokers.withBody;
import static io.pharos.nameserver.handler.HandlerFixture.assertPlainSuccess;
import static io.pharos.nameserver.handler.HandlerFixture.assertRefused;
import static io.pharos.nameserver.handler.HandlerFixture.with;
import static io.pharos.nameserver.handler.HandlerFixture.without;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.nameserver.handler.RegistrationObserver.Outcome;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.frame.BodyCrc;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationCodec;
import io.pharos.server.access.Who;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("103")
class RegisterBrokerHandlerTest {
    private static final int BEFORE_FULL_BODIES = RegistrationCodec.FIRST_FULL_VERSION - 1;

    @TempDir
    private Path directory;

    private HandlerFixture server;

    @BeforeEach
    void open() throws Exception {
        server = new HandlerFixture(directory);
    }

    @Test
    void masterIsRegisteredBeforeAnEmptyResponse() {
        assertPlainSuccess(server.call(master("a", "orders")));

        assertThat(server.routes.topics()).containsExactly("orders");
        assertThat(server.outcomes).containsExactly(Outcome.CHANGED);
    }

    @Test
    void slaveReceivesItsMastersAddresses() {
        server.register(master("a", "orders"));

        Reply response = server.call(slave("a", 1));

        assertThat(response.code()).isZero();
        assertThat(response.ext())
                .isEqualTo(ExtFields.builder()
                        .put("haServerAddr", "ha-a:10911")
                        .put("masterAddr", "a:10911")
                        .build());
    }

    @Test
    void slaveWithoutAMasterGetsAnEmptyResponse() {
        assertPlainSuccess(server.call(slave("a", 1)));
    }

    @Test
    void theOrderConfigurationComesBackUnlessThatIsTurnedOff() {
        server.call(new PutKvConfig("ORDER_TOPIC_CONFIG", "orders", "a:4"));

        assertThat(HandlerFixture.text(server.call(master("a")))).isEqualTo("{\"table\":{\"orders\":\"a:4\"}}");
        server.config.update("returnOrderTopicConfigToBroker=false", new Who("test", null));
        assertPlainSuccess(server.call(master("a")));
    }

    @Test
    void theSameRegistrationAgainNeedsNoDecoding() {
        server.register(slave("a", 1, "orders"));
        server.register(slave("a", 1, "orders"));
        server.decoding.full = true;

        assertPlainSuccess(server.call(slave("a", 1, "orders")));
        assertThat(server.outcomes).last().isEqualTo(Outcome.UNCHANGED);
    }

    @Test
    void everyBodyEncodingIsRecognized() {
        RegisterBroker request = master("a");
        byte[] deflated = RegistrationCodec.encodeDeflated(registration(topics("deflated")), false);
        Registration bare = registration(topics("legacy"));
        byte[] legacy = new TopicTable(bare.dataVersion(), new TreeMap<>(bare.topics()), new TreeMap<>()).encode();

        server.register(withBody(request, true, 0, deflated));
        assertThat(server.routes.topics()).containsExactly("deflated");
        assertPlainSuccess(server.call(server.peer, BEFORE_FULL_BODIES, withBody(request, false, 0, legacy)));
        assertThat(server.routes.topics()).contains("legacy");
        server.register(withBody(request, false, 0, new byte[0]));
        assertThat(server.outcomes).containsExactly(Outcome.CHANGED, Outcome.CHANGED, Outcome.CHANGED);
    }

    @Test
    void deflatedBodyWithoutTheFlagIsAccepted() {
        byte[] deflated = RegistrationCodec.encodeDeflated(registration(topics("orders")), true);

        server.register(withBody(master("a"), false, 0, deflated));

        assertThat(server.routes.topics()).containsExactly("orders");
    }

    @Test
    void theChecksumIsCheckedWhenItIsSent() {
        RegisterBroker request = master("a", "orders");
        byte[] body = RegistrationCodec.encodePlain(registration(topics("orders")), 0);
        int crc = BodyCrc.of(request.body());

        refused(withBody(request, false, crc + 1, body), "crc32 not match");
        server.register(withBody(request, false, crc, body));
    }

    @Test
    void mandatoryFieldsAreNeededByName() {
        server.assertMandatory(master("a"), "brokerName", "brokerAddr", "clusterName", "brokerId");
        assertThat(server.routes.brokerCount()).isZero();
    }

    @Test
    void fieldsThatBrokersBefore5OmitAreOptional() {
        ExtFields fields = master("a").toExt();
        for (String optional : List.of("haServerAddr", "compressed", "bodyCrc32", "enableActingMaster")) {
            fields = without(fields, optional);
        }
        assertPlainSuccess(server.call(103, fields));
    }

    @Test
    void absurdFieldsAreRefusedByNameAndValue() {
        refused("brokerId", "-2", "REGISTER_BROKER: header field brokerId is [-2]; it must be from -1 to ");
        refused("brokerId", "zero", "REGISTER_BROKER: header field brokerId is [zero]; it must be a whole number");
        refused(
                "heartbeatTimeoutMillis",
                "3600001",
                "REGISTER_BROKER: header field heartbeatTimeoutMillis is [3600001]");
        refused("heartbeatTimeoutMillis", "soon", "REGISTER_BROKER: header field heartbeatTimeoutMillis is [soon]");
        refused("bodyCrc32", "2147483648", "REGISTER_BROKER: header field bodyCrc32 is [2147483648]");
        refused(
                "heartbeatTimeoutMillis",
                "999",
                "REGISTER_BROKER: header field heartbeatTimeoutMillis is [999]; it must be from 1000 to 3600000");
    }

    @Test
    void impossibleNamesAndAddressesAreRefusedWithTheRule() {
        refused("brokerName", "a/b", "registration of broker[a/b] id 0 at a:10911 of cluster[c1] refused: brokerName");
        refused("brokerName", "a\nb", "registration of broker[a?b] id 0 at a:10911 of cluster[c1] refused: brokerName");
        refused("clusterName", "c".repeat(128), "registration of broker[a] id 0 at a:10911 of cluster[ccc");
        for (String address : List.of("a", ":1", "a:0", "a:65536", "a b:1", "a:1x")) {
            refused(
                    "brokerAddr",
                    address,
                    "registration of broker[a] id 0 at " + address + " of cluster[c1] refused: address [" + address
                            + "]");
        }
    }

    @Test
    void overlongRemoteTextIsTruncatedInTheRemark() {
        Reply response = server.call(103, with(master("a").toExt(), "brokerName", "b".repeat(1_000_000)));

        assertRefused(response, 1, "registration of broker[bbb");
        assertThat(String.valueOf(response.remark())).hasSizeLessThan(700);
    }

    @Test
    void skipsImpossibleTopicsAndRegistersTheRest() {
        for (var bad :
                List.of(topic("bad", -1, 6, 0), topic("bad", (1 << 20) + 1, 6, 0), topic("x".repeat(256), 4, 6, 0))) {
            Reply response = server.call(
                    broker("c1", "a", 0, "a:10911", null, registration(List.of(topic("good", 4, 6, 0), bad))));

            assertThat(response.code()).isZero();
            assertThat(server.routes.topics()).containsExactly("good");
        }
    }

    @Test
    void aBodyThatCannotBeReadIsRefusedByName() {
        for (String garbage : new String[] {"{", "[]", "\0", "{\"topicConfigSerializeWrapper\":7}"}) {
            refused(
                    withBody(master("a"), false, 0, garbage.getBytes(StandardCharsets.UTF_8)),
                    "registration body refused: ");
        }
        refused(withBody(master("a"), true, 0, new byte[] {0x78, 1, 2, 3}), "deflated registration body refused: ");
    }

    @Test
    void aBrokerOfThatNameInAnotherClusterIsRefusedNamingBoth() {
        server.register(master("a", "orders"));

        assertRefused(
                server.call(broker("c2", "a", 0, "x:1", null, registration(topics("orders")))),
                1,
                "registration of broker[a] id 0 at x:1 of cluster[c2] refused: cluster[c1] has a broker of that name;");
        assertThat(server.outcomes).last().isEqualTo(Outcome.REFUSED);
    }

    @Test
    void aRegistrationOverAClosedOrOlderConnectionIsRefused() {
        FakeConnection newer = new FakeConnection(2);
        server.call(newer, Command.VERSION, master("a"));
        assertRefused(
                server.call(master("a", "orders")),
                1,
                "registration of broker[a] id 0 at a:10911 of cluster[c1] refused: a newer connection has registered it");
        FakeConnection closed = new FakeConnection(3);
        closed.close();
        assertRefused(
                server.call(closed, Command.VERSION, master("a")),
                1,
                "registration of broker[a] id 0 at a:10911 of cluster[c1] refused: its connection is closed");
    }

    @Test
    void registrationGetsSystemBusyWhenTheDecodeQueueIsFull() {
        server.decoding.full = true;

        assertRefused(server.call(master("a", "orders")), 2, "[OVERLOAD]system busy");
        assertThat(server.outcomes).containsExactly(Outcome.REFUSED);
        assertThat(server.routes.brokerCount()).isZero();
    }

    /** Otherwise decoded registrations that are slow to apply would queue without a bound. */
    @Test
    void theLaneWaitsUntilARegistrationIsApplied() throws InterruptedException {
        BlockingQueue<Runnable> changes = new LinkedBlockingQueue<>();
        BlockingQueue<Thread> lanes = new LinkedBlockingQueue<>();
        server.writer = changes::add;
        server.decoding.threads = task -> {
            Thread lane = new Thread(task, "lane");
            lanes.add(lane);
            lane.start();
        };

        CompletableFuture<Reply> response = server.send(master("a", "orders"));
        Thread lane = lanes.take();
        Runnable change = changes.take();
        while (lane.isAlive() && lane.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        assertThat(lane.isAlive()).isTrue();
        assertThat(response).isNotDone();

        change.run();
        lane.join();
        assertPlainSuccess(response.join());
    }

    @Test
    void overlongFieldsAreRejectedByName() {
        String start = "registration of broker[a] id 0 at a:10911 of cluster[c1] refused: ";
        for (String field : List.of("haServerAddr", "__ZONE_NAME")) {
            refused(field, "x".repeat(256), start + field + "[xxx");
        }
        String servers = "{\"filterServerList\":[\"a:1\",\"" + "x".repeat(256) + "\"]}";
        refused(withBody(master("a"), false, 0, servers.getBytes(StandardCharsets.UTF_8)), start + "filter server[xxx");
    }

    private void refused(RegisterBroker request, String remarkStart) {
        assertRefused(server.call(request), 1, remarkStart);
        assertThat(server.routes.brokerCount()).isZero();
        assertThat(server.outcomes).isNotEmpty().containsOnly(Outcome.REFUSED);
    }

    private void refused(String field, String value, String remarkStart) {
        assertRefused(server.call(103, with(master("a").toExt(), field, value)), 1, remarkStart);
        assertThat(server.routes.brokerCount()).isZero();
    }
}

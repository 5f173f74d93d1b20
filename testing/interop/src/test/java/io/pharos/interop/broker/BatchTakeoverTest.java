package io.pharos.interop.broker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Receiver.Consumed;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.interop.peer.Sender.Sent;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pharos and Apache RocketMQ 5.5.0 take over each other's store with a batch topic. */
@Tag(Tags.INTEGRATION)
class BatchTakeoverTest {
    private static final String TOPIC = "Batches";

    private final Lab lab = new Lab(BatchTakeoverTest.class);
    private final NameServer server = lab.nameServer(NameServer.Kind.PHAROS);
    private final BrokerSpec spec = BrokerSpec.master("broker-a", server.address())
            .with("maxHashSlotNum", "1000")
            .with("maxIndexNum", "4000");
    private final Broker apache = lab.broker(spec);
    private final MqAdmin admin = MqAdmin.shared();
    private final Receiver receiver = lab.receiver(Release.V5_5_0, server.address());

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void eachBrokerServesTheOthersBatchesAndAppendsItsOwn() throws IOException {
        BatchSends sends = new BatchSends(admin, server, apache.awaitRegistered(server), TOPIC, 2);
        sendWithApacheProducer(sends);
        apache.child().terminate();

        Path store = apache.child().directory().resolve("store");
        String log = Files.readString(store.resolve("commitlog/00000000000000000000"), ISO_8859_1);
        assertThat(log.contains("INNER_NUM\u000110"))
                .as("a batch in one record")
                .isTrue();
        Broker pharos = lab.broker(spec.as(Broker.Kind.PHAROS).with("storePathRootDir", store.toString()));
        awaitRoute(pharos);
        assertThat(pharos.child().logged("only Apache RocketMQ delivers")).isZero();
        sends.packed(pharos, 50);
        sendWithApacheProducer(sends);
        assertServes("taken-over", sends.sent());
        pharos.child().terminate();

        apache.restart();
        awaitRoute(apache);
        sendWithApacheProducer(sends);
        sends.packed(apache, 50);
        assertServes("handed-back", sends.sent());
        apache.child().kill();

        pharos.restart();
        awaitRoute(pharos);
        sends.packed(pharos, 50);
        assertServes("taken-again", sends.sent());
    }

    private void awaitRoute(Broker broker) {
        broker.awaiting("a route").until(() -> server.route(TOPIC).body().contains("\"" + broker.address() + "\""));
    }

    /** A new producer has no route to the former broker. */
    private void sendWithApacheProducer(BatchSends sends) {
        try (Sender sender = lab.sender(Release.V5_5_0, server.address(), "writers")) {
            sends.apacheBatches(sender, 40);
            sends.apacheSingles(sender, 4);
        }
    }

    private void assertServes(String group, List<Sent> sent) {
        receiver.start(group, "concurrently", group, TOPIC);
        List<Consumed> consumed = Checks.settledAfter(receiver, group, TOPIC, sent.size());
        assertThat(Checks.bodies(consumed)).containsExactlyInAnyOrderElementsOf(Checks.numbers(0, sent.size()));
        Checks.assertFromWhereItWasStored(consumed, sent);
        receiver.stop(group);
    }
}

package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients that send and query their group's members on the VIP channel, the broker's port minus two. Old clients and
 * the dashboard do so by default.
 */
@Tag(Tags.INTEGRATION)
class VipChannelTest {
    private static final int COUNT = 50;
    private static final Lab LAB = new Lab(VipChannelTest.class, "-Dcom.rocketmq.sendMessageWithVIPChannel=true");
    private static final NameServer SERVER = LAB.nameServer(NameServer.Kind.PHAROS);
    private static final Broker BROKER =
            LAB.broker(BrokerSpec.master("broker-a", SERVER.address()).as(Broker.Kind.subject()));

    @BeforeAll
    static void aBrokerIsThere() {
        BROKER.awaitRegistered(SERVER);
    }

    @AfterAll
    static void close() {
        LAB.close();
    }

    @ParameterizedTest
    @MethodSource("io.pharos.interop.peer.Release#majors")
    void clientsAreServedOnTheVipChannel(Release release) {
        String topic = LAB.mqAdmin().topic(SERVER.address(), "vip-" + release, 4);
        Sender sender = LAB.sender(release, SERVER.address(), "writers");
        Receiver receiver = LAB.receiver(release, SERVER.address());
        receiver.start("reader", "orderly", "readers-" + release, topic);
        sender.send("sync", topic, 0, COUNT);
        assertThat(sender.sent()).hasSize(COUNT).allMatch(Sender.Sent::ok);
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(receiver.consumed("reader")).hasSize(COUNT));
        sender.close();
        receiver.close();
    }
}

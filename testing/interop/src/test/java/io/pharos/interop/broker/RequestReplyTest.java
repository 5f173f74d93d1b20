package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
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

/** Request-reply with Apache RocketMQ's producers and consumers. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class RequestReplyTest {
    private static final int WAIT_MILLIS = 5_000;

    private static final Lab LAB = new Lab(RequestReplyTest.class);
    private static final NameServer SERVER = LAB.nameServer(NameServer.Kind.PHAROS);
    private static final Broker BROKER =
            LAB.broker(BrokerSpec.master("broker-a", SERVER.address()).as(Broker.Kind.subject()));
    private static final MqAdmin ADMIN = MqAdmin.shared();

    @BeforeAll
    static void aBrokerIsThere() {
        BROKER.awaitRegistered(SERVER);
    }

    @AfterAll
    static void close() {
        LAB.close();
    }

    private static String topic(String name) {
        return ADMIN.topic(SERVER.address(), name, 4);
    }

    @ParameterizedTest
    @MethodSource("io.pharos.interop.peer.Release#ofThisRun")
    void requestGetsAReplyOnlyWithAConsumerAndALateReplyFails(Release release) {
        String unheard = topic(release + "-unheard");
        String answered = topic(release + "-answered");
        String late = topic(release + "-late");
        Sender sender = LAB.sender(release, SERVER.address(), release + "-asking");
        Receiver receiver = LAB.receiver(release, SERVER.address());
        receiver.start("answering", "answering", answered, answered);
        receiver.start("late", "answering", late, late);
        receiver.reply("answering");
        // A consumer that skips its first heartbeat gets its queues half a minute later, too late for a request.
        sender.send("sync", answered, 0, 1);
        Checks.awaitConsumed(receiver, "answering", answered, 1);

        // The first request to a new topic also sends the heartbeat by which the broker finds the requester.
        assertThat(sender.ask(unheard, "1", WAIT_MILLIS)).contains("RequestTimeoutException");
        assertThat(sender.ask(answered, "2", 30_000))
                .as(() -> "the reply, after " + receiver.consumed("answering"))
                .isEqualTo("re: 2");
        await().untilAsserted(() -> assertThat(receiver.consumed("answering"))
                .filteredOn(message -> message.body().equals("2"))
                .extracting(Receiver.Consumed::response)
                .containsExactly("ok"));

        assertThat(sender.ask(late, "3", WAIT_MILLIS)).contains("RequestTimeoutException");
        sender.close();
        receiver.reply("late");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(receiver.consumed("late"))
                        .singleElement()
                        .extracting(Receiver.Consumed::response)
                        .asString()
                        .contains("push reply message"));
        receiver.close();
    }
}

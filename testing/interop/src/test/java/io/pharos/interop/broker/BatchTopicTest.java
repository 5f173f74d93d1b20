package io.pharos.interop.broker;

import static io.pharos.interop.broker.Checks.bodies;
import static io.pharos.interop.broker.Checks.numbers;
import static io.pharos.interop.broker.Checks.settledAfter;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Receiver.Consumed;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.interop.peer.Sender.Sent;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Apache RocketMQ's consumers and tools see the members of a batch topic's records as ordinary messages. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class BatchTopicTest {
    private static final String TOPIC = "Batches";
    private static final int PER_PRODUCER = 50;
    private static final int SINGLES = 4;
    private static final int COUNT = 3 * PER_PRODUCER + SINGLES;

    /** One message from the middle of a batch of each producer. */
    private static final List<String> MEMBERS = List.of("15", "74", "133");

    private static final int GRPC_PORT = TestPorts.reserve();
    private static final Lab LAB = new Lab(BatchTopicTest.class);
    private static final NameServer SERVER = LAB.nameServer(NameServer.Kind.PHAROS);
    private static final Broker BROKER = LAB.broker(BrokerSpec.master("broker-a", SERVER.address())
            .as(Broker.Kind.PHAROS)
            .with("grpcServerPort", Integer.toString(GRPC_PORT)));
    private static final MqAdmin ADMIN = LAB.mqAdmin();
    private static final Map<Release, Receiver> RECEIVERS = new EnumMap<>(Release.class);

    private static List<Sent> sent;

    @BeforeAll
    static void sendWithEveryProducer() {
        BatchSends sends = new BatchSends(ADMIN, SERVER, BROKER.awaitRegistered(SERVER), TOPIC, 2);
        try (Sender current = LAB.sender(Release.V5_5_0, SERVER.address(), "current");
                Sender old = LAB.sender(Release.V4_9_7, SERVER.address(), "old")) {
            sends.apacheBatches(current, PER_PRODUCER);
            sends.apacheBatches(old, PER_PRODUCER);
            sends.packed(BROKER, PER_PRODUCER);
            sends.apacheSingles(current, SINGLES);
        }
        sent = sends.sent();
    }

    @AfterAll
    static void close() {
        LAB.close();
    }

    private static Receiver receiver(Release release) {
        return RECEIVERS.computeIfAbsent(release, absent -> LAB.receiver(release, SERVER.address()));
    }

    @ParameterizedTest
    @MethodSource("io.pharos.interop.peer.Release#majors")
    void orderedConsumerReceivesEachMessageOnceAtTheOffsetOfItsReceipt(Release release) {
        Receiver receiver = receiver(release);
        receiver.start("ordered", "orderly", release + "-ordered", TOPIC);

        List<Consumed> consumed = settledAfter(receiver, "ordered", TOPIC, COUNT);

        assertThat(bodies(consumed)).containsExactlyInAnyOrderElementsOf(numbers(0, COUNT));
        Checks.assertInOrder(consumed);
        Checks.assertFromWhereItWasStored(consumed, sent);
        receiver.stop("ordered");
    }

    @ParameterizedTest
    @MethodSource("io.pharos.interop.peer.Release#ofThisRun")
    void tagFilterSelectsMembers(Release release) {
        Receiver receiver = receiver(release);
        receiver.start("odd", "concurrently", release + "-odd", TOPIC, "tags=odd");

        List<Consumed> consumed = settledAfter(receiver, "odd", TOPIC, COUNT / 2);

        assertThat(bodies(consumed))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, COUNT / 2)
                        .mapToObj(half -> Integer.toString(2 * half + 1))
                        .toList());
        Checks.assertFromWhereItWasStored(consumed, sent);
        receiver.stop("odd");
    }

    @ParameterizedTest
    @MethodSource("io.pharos.interop.peer.Release#ofThisRun")
    void onlyTheFailedMemberIsRetriedAndThenDeadLettered(Release release) {
        Receiver receiver = receiver(release);
        String group = release + "-failing";
        String deadLetters = "%DLQ%" + group;
        String failing = "failing=" + String.join("|", MEMBERS);
        receiver.start(
                "failing", "concurrently", group, TOPIC, failing, "failures=9", "delayLevel=1", "maxReconsumeTimes=1");
        BROKER.awaiting(deadLetters).until(() -> SERVER.route(deadLetters).code() == 0);
        receiver.start("dead", "concurrently", release + "-dead", deadLetters);

        Checks.awaitConsumed(receiver, "failing", TOPIC, COUNT + MEMBERS.size());
        assertThat(bodies(settledAfter(receiver, "dead", deadLetters, MEMBERS.size())))
                .containsExactlyInAnyOrderElementsOf(MEMBERS);
        List<Consumed> consumed = receiver.consumed("failing");
        List<Consumed> first = consumed.stream()
                .filter(message -> message.reconsumeTimes() == 0)
                .toList();
        assertThat(bodies(first)).containsExactlyInAnyOrderElementsOf(numbers(0, COUNT));
        Checks.assertFromWhereItWasStored(first, sent);
        assertThat(consumed)
                .filteredOn(message -> message.reconsumeTimes() > 0)
                .map(Consumed::body)
                .containsExactlyInAnyOrderElementsOf(MEMBERS);
        receiver.stop("failing");
        receiver.stop("dead");
    }

    @Test
    void popConsumerReceivesEachMessageOnce() {
        ADMIN.mustSucceed(SERVER.address(), "updateSubGroup", "-c", "lab", "-g", "pop");
        ADMIN.mustSucceed(SERVER.address(), "setConsumeMode", "-c", "lab", "-t", TOPIC, "-g", "pop", "-m", "POP");
        Supplier<List<String>> popped = new PopPeers(LAB).remotingConsumer(SERVER.address(), "pop", TOPIC);

        // A redelivery after the invisible time has a higher count of retries.
        Supplier<List<String>> first = () ->
                popped.get().stream().filter(text -> text.endsWith("|0|pop")).toList();
        BROKER.awaiting("all messages").until(() -> first.get().size() >= COUNT);
        Checks.settle();

        assertThat(first.get())
                .containsExactlyInAnyOrderElementsOf(
                        numbers(0, COUNT).stream().map(body -> body + "|0|pop").toList());
    }

    @Test
    void grpcConsumerReceivesEachMessageOnceWithItsTagAndKey() {
        List<String> received = new PopPeers(LAB)
                .java("127.0.0.1:" + GRPC_PORT, PopPeers.LONG_TIMEOUT)
                .receive("grpc", TOPIC, "*", COUNT);

        assertThat(received)
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, COUNT)
                        .mapToObj(n -> n + (n % 2 == 0 ? "|even" : "|odd") + "|key" + n + "|||1")
                        .toList());
    }

    @ParameterizedTest
    @FieldSource("MEMBERS")
    void mqadminFindsAMemberByOffsetIdUniqueKeyAndKey(String body) {
        Sent member = sent.get(Integer.parseInt(body));
        String printed = atOffset(member.queueId(), member.offset());
        String offsetId = field(printed, "OffsetID: +(\\w+)");
        String uniqueKey = field(printed, "UNIQ_KEY=(\\w+)");
        String previousId = field(atOffset(member.queueId(), member.offset() - 1), "OffsetID: +(\\w+)");

        assertThat(logOffset(offsetId)).as("in the record of its neighbor").isEqualTo(logOffset(previousId) + 1);
        assertShows(printed, member);
        assertShows(run("queryMsgById -i " + offsetId), member);
        BROKER.awaiting("the key index")
                .until(() -> run("queryMsgByKey -k key" + body).contains(uniqueKey));
        assertThat(run("queryMsgByKey -k key" + body).strip().lines().skip(1))
                .singleElement()
                .asString()
                .containsPattern(uniqueKey + " +" + member.queueId() + " +" + member.offset() + "\\b");
        BROKER.awaiting("the unique key")
                .untilAsserted(() -> assertShows(
                        ADMIN.run(SERVER.address(), "queryMsgByUniqueKey", "-t", TOPIC, "-i", uniqueKey)
                                .out(),
                        member));
    }

    private static void assertShows(String printed, Sent member) {
        assertThat(field(printed, "Keys: +\\[(.*)]")).isEqualTo("key" + member.body());
        assertThat(field(printed, "Queue Offset: +(\\d+)")).isEqualTo(Long.toString(member.offset()));
        assertThat(printed).doesNotContain("INNER_");
    }

    private static String atOffset(int queueId, long offset) {
        return run("queryMsgByOffset -b broker-a -i " + queueId + " -o " + offset);
    }

    private static String run(String command) {
        return ADMIN.run(SERVER.address(), (command + " -t " + TOPIC).split(" ", -1))
                .out();
    }

    private static String field(String printed, String pattern) {
        assertThat(printed).containsPattern(pattern);
        Matcher matcher = Pattern.compile(pattern).matcher(printed);
        return matcher.results().findFirst().orElseThrow().group(1);
    }

    private static long logOffset(String offsetId) {
        return Long.parseLong(offsetId.substring(16), 16);
    }
}

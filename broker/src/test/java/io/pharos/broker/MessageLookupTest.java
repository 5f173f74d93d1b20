package io.pharos.broker;

import static io.pharos.broker.AccessRig.ROOT;
import static io.pharos.broker.AccessRig.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.ConsumeMessageDirectly;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.extension.TraceEvent;
import io.pharos.protocol.extension.TraceMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requests that name a message by offset, id or key agree on whether it exists. */
@Tag(Tags.INTEGRATION)
class MessageLookupTest {
    /** The name of a user, its topic and its group. */
    private static final String SHOP = "shop";

    private static final String OTHER = "other";

    @TempDir
    private Path directory;

    private AccessRig rig;
    private Broker broker;

    private enum Lookup {
        VIEW,
        QUERY_BY_KEY,
        TRACE_BY_KEY,
        TRACE_BY_ID,
        TRACE_BY_OFFSET_ID,
        CONSUME_DIRECTLY,
        SEND_BACK
    }

    private enum Outcome {
        FOUND,
        MISSING,
        DENIED
    }

    /** {@code key} is both a key and the unique key. */
    private record Sent(String key, String offsetId) {
        long offset() {
            return MessageId.parse(offsetId).physicalOffset();
        }
    }

    @BeforeEach
    void createRig() throws Exception {
        rig = new AccessRig(directory, false);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private void start(String... settings) throws Exception {
        broker = rig.start(0, settings);
        rig.addTeam(broker, SHOP);
        rig.addTeam(broker, OTHER);
    }

    private Sent store(String key, String property) throws Exception {
        Command response = rig.ok(broker, SHOP, send(SHOP, key, "KEYS=" + key, "UNIQ_KEY=" + key, property));
        return new Sent(key, SendMessage.Answer.from(response.ext()).msgId());
    }

    private Sent store(String key) throws Exception {
        return store(key, "TAGS=plain");
    }

    private void configure(String topic, Map<String, String> attributes) throws Exception {
        TopicConfig config = new TopicConfig(topic, 1, 1, 6, 0, false, "SINGLE_TAG", attributes);
        rig.ok(broker, ROOT, new CreateTopic(config, "TBW102", null));
    }

    private void expireFirstMessage(String topic) throws Exception {
        configure(topic, Map.of("+reserve.time", "1"));
        rig.group.setClockAhead(Duration.ofHours(2));
        await().until(() -> GetMinOffset.Answer.from(
                                rig.ok(broker, ROOT, new GetMinOffset(topic, 0)).ext())
                        .offset()
                == 1);
    }

    private static QueryMessage byKey(String topic, String key) {
        return new QueryMessage(topic, key, 32, 0, Long.MAX_VALUE, null, null, false);
    }

    private static Request request(Lookup lookup, String group, Sent message) {
        return switch (lookup) {
            case VIEW -> new ViewMessageById(group, message.offset());
            case QUERY_BY_KEY -> byKey(SHOP, message.key);
            case TRACE_BY_KEY -> new TraceMessage(SHOP, message.key, false);
            case TRACE_BY_ID -> new TraceMessage(SHOP, message.key, true);
            case TRACE_BY_OFFSET_ID -> new TraceMessage(SHOP, message.offsetId, true);
            case CONSUME_DIRECTLY ->
                new ConsumeMessageDirectly(
                        group, "client-" + group, message.offsetId, null, group, null, null, Command.NO_BODY);
            case SEND_BACK -> new SendBack(message.offset(), group, -1, null, null, false, null);
        };
    }

    private static Outcome outcome(Request request, Command response) {
        if (request instanceof SendBack && String.valueOf(response.remark()).contains("topic was deleted")) {
            return Outcome.MISSING;
        }
        return switch (response.code()) {
            case ResponseCode.SUCCESS ->
                request instanceof TraceMessage
                                && TraceEvent.decode(response.body()).isEmpty()
                        ? Outcome.MISSING
                        : Outcome.FOUND;
            // The test's client responds with this when the broker relays a message to it.
            case ResponseCode.REQUEST_CODE_NOT_SUPPORTED -> Outcome.FOUND;
            case ResponseCode.NO_PERMISSION -> Outcome.DENIED;
            default -> {
                assertThat(response.remark())
                        .containsAnyOf(
                                "can not find message", "look message by offset failed", "not found: no message");
                yield Outcome.MISSING;
            }
        };
    }

    /** A request that names an offset names the user's own group and topic. */
    private Map<Lookup, Outcome> outcomes(String user, Sent message) throws Exception {
        String group = user.equals(ROOT) ? SHOP : user;
        rig.ok(broker, user, AccessRig.consumer(group, group));
        Map<Lookup, Outcome> outcomes = new EnumMap<>(Lookup.class);
        for (Lookup lookup : Lookup.values()) {
            Request request = request(lookup, group, message);
            outcomes.put(lookup, outcome(request, rig.ask(broker, user, request)));
        }
        return outcomes;
    }

    private static Map<Lookup, Outcome> all(Outcome outcome) {
        Map<Lookup, Outcome> outcomes = new EnumMap<>(Lookup.class);
        List.of(Lookup.values()).forEach(lookup -> outcomes.put(lookup, outcome));
        return outcomes;
    }

    private List<TraceEvent.Kind> trace(Sent message) throws Exception {
        Command response = rig.ok(broker, ROOT, new TraceMessage(SHOP, message.key, true));
        return TraceEvent.decode(response.body()).stream().map(TraceEvent::kind).toList();
    }

    @Test
    void onlyCallersWithTheRightFindAMessage() throws Exception {
        start();
        Sent message = store("order");

        assertThat(outcomes(OTHER, message)).isEqualTo(all(Outcome.DENIED));
        assertThat(outcomes(SHOP, message)).isEqualTo(all(Outcome.FOUND));
    }

    @Test
    void messagesOfADeletedTopicAreMissing() throws Exception {
        start();
        Sent queued = store("queued");
        Sent delayed = store("delayed", "DELAY=18");
        Request inDelayTopic = byKey(DelayLevels.TOPIC, delayed.key);
        rig.ok(broker, ROOT, inDelayTopic);

        rig.ok(broker, ROOT, new DeleteTopicInBroker(SHOP));
        configure(SHOP, Map.of());

        for (String user : List.of(SHOP, ROOT)) {
            assertThat(outcomes(user, queued)).isEqualTo(all(Outcome.MISSING));
            assertThat(outcomes(user, delayed)).isEqualTo(all(Outcome.MISSING));
        }
        assertThat(rig.ask(broker, ROOT, inDelayTopic).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        assertThat(rig.ask(broker, ROOT, BrokerRig.pull("%DLQ%" + SHOP, 0, 0)).code())
                .isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
    }

    @Test
    void expiredMessageCanOnlyBeSentBack() throws Exception {
        start();
        Sent message = store("expired");
        expireFirstMessage(SHOP);
        Map<Lookup, Outcome> expected = all(Outcome.MISSING);
        expected.put(Lookup.SEND_BACK, Outcome.FOUND);

        assertThat(outcomes(OTHER, message)).isEqualTo(all(Outcome.DENIED));
        assertThat(outcomes(SHOP, message)).isEqualTo(expected);
        assertThat(BrokerRig.bodies(rig.ask(broker, ROOT, BrokerRig.pull("%DLQ%" + SHOP, 0, 0))))
                .containsExactly("expired");
    }

    @Test
    void timelineKeepsADeliveryWhoseRecordHasExpired() throws Exception {
        start();
        Sent message = store("delayed", "DELAY=1");
        await().untilAsserted(() -> assertThat(trace(message)).contains(TraceEvent.Kind.STORED));

        expireFirstMessage(SHOP);

        assertThat(trace(message)).contains(TraceEvent.Kind.STORED).doesNotContain(TraceEvent.Kind.REMOVED);
    }

    @Test
    void messageThatOnlyTheTierHasIsFound() throws Exception {
        start(TierRig.settings(directory.resolve("bucket")));
        Sent message = store("tiered");
        for (int bytes = 0; bytes <= TierRig.SEGMENT_BYTES; bytes += 12_000) {
            rig.ok(broker, OTHER, send(OTHER, "x".repeat(12_000)));
        }
        await().until(() -> Long.parseLong(rig.info(broker).get("commitLogMinOffset")) > message.offset());

        assertThat(outcomes(OTHER, message)).isEqualTo(all(Outcome.DENIED));
        assertThat(outcomes(SHOP, message)).isEqualTo(all(Outcome.FOUND));
    }
}

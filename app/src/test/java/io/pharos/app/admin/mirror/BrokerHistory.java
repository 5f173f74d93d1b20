package io.pharos.app.admin.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.app.fixture.Messages;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Requests that add to the history of a broker group, and what its clients see of that history. */
record BrokerHistory(BrokerClient master) {
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    /** Sends a message whose unique key is its body. Properties are {@code name=value}. */
    SendMessage.Answer send(String topic, String body, String... properties) {
        return send(topic, body, 0, properties);
    }

    /** A message to a retry topic becomes a dead letter after 16 retries. */
    SendMessage.Answer send(String topic, String body, int retries, String... properties) {
        String text = MessageProperties.format(Stream.concat(Stream.of(properties), Stream.of("UNIQ_KEY=" + body))
                .map(property -> property.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
        SendMessage request = new SendMessage(
                SendMessage.Form.SHORT,
                "producers",
                topic,
                "TBW102",
                1,
                0,
                0,
                1,
                0,
                text,
                retries,
                false,
                16,
                false,
                UTF_8.encode(body));
        return SendMessage.Answer.from(master.call(request).ext());
    }

    /** Sends a timed message, and returns its recall handle. */
    String schedule(String topic, String body) {
        return requireNonNull(send(topic, body, "TIMER_DELAY_SEC=3600").recallHandle());
    }

    /** Opens a transaction. */
    Half prepare(String topic, String body, String idempotencyKey) {
        return new Half(topic, body, send(topic, body, "TRAN_MSG=true", "IDEMPOTENCY_KEY=" + idempotencyKey));
    }

    record Half(String topic, String id, SendMessage.Answer stored) {}

    void commit(Half half) {
        end(half, SysFlag.COMMIT);
    }

    void rollBack(Half half) {
        end(half, SysFlag.ROLLBACK);
    }

    private void end(Half half, int decision) {
        long offset = MessageId.parse(half.stored.msgId()).physicalOffset();
        master.call(new EndTransaction(
                half.topic, "producers", half.stored.queueOffset(), offset, decision, false, half.id));
    }

    /** Sends a message, and fails it as a consumer would. A negative level makes it a dead letter. */
    void sendAndFail(String topic, String body, String group, int delayLevel) {
        Messages.sendBack(master, group, MessageId.parse(send(topic, body).msgId()), delayLevel);
    }

    /** Reads from the group's stored offset on, and commits. */
    List<String> pull(String group, String topic) {
        long from = Math.max(0, master.offsets().get(group, topic, 0));
        List<String> bodies = bodiesIn(master.call(new PullMessage(
                false, group, topic, 0, from, 32, PullMessage.SUBSCRIPTION, 0, 0, "*", 0, Subscription.TAG, null)));
        master.commit(group, topic, 0, from + bodies.size());
        return bodies;
    }

    /** Pops what is visible, and keeps it invisible for the rest of the test. */
    List<String> pop(String group, String topic) {
        PopMessage request = new PopMessage(
                group, topic, -1, 32, HOUR_MILLIS, 0, System.currentTimeMillis(), true, null, null, false, null);
        return bodiesIn(master.call(request));
    }

    private static List<String> bodiesIn(Command response) {
        ByteBuffer records = response.body().slice();
        List<String> bodies = new ArrayList<>();
        for (int at = 0; at < records.limit(); ) {
            MessageRecord record = requireNonNull(MessageRecord.at(records, at, records.limit()));
            bodies.add(bodyOf(record));
            at += record.size();
        }
        return bodies;
    }

    /** The messages in a topic's first queue. */
    List<String> bodies(String topic) {
        return Messages.read(master, topic, 0).stream()
                .map(BrokerHistory::bodyOf)
                .toList();
    }

    private static String bodyOf(MessageRecord record) {
        return UTF_8.decode(record.body()).toString();
    }

    List<String> timers() {
        return master.read(new ListTimers(TimerKey.FIRST), ListTimers::decodePage).stream()
                .map(timer -> bodyOf(timer.record()))
                .toList();
    }

    List<String> openTransactions() {
        return master.read(new ListTransactions(null, null, 0), ListTransactions::decodePage).stream()
                .map(ListTransactions.Transaction::id)
                .toList();
    }

    /** Everything that a client can read without changing it. {@code liteParent} must exist. */
    Map<String, Object> view(String liteParent) {
        Map<String, Object> view = new TreeMap<>();
        master.topics().forEach((name, topic) -> {
            view.put("topic " + name, topic);
            List<QueueRange> ranges = master.ranges(topic);
            view.put("ranges of " + name, ranges);
            if (!name.matches("(?i)(rmq_sys|SCHEDULE).*")) {
                IntStream.range(0, ranges.size())
                        .filter(queue -> ranges.get(queue).max() > 0)
                        .forEach(queue -> view.put(
                                "messages of " + name + " " + queue,
                                Messages.read(master, name, queue).stream()
                                        .map(BrokerHistory::bodyOf)
                                        .toList()));
            }
        });
        view.put("groups", master.groups());
        view.put("offsets", master.offsets().entries());
        view.put("timers", timers());
        view.put("transactions", openTransactions());
        view.put("quotas", master.read(new ListQuotas(), Quota::decodeAll));
        view.put("fileReservedTime", master.config().number("fileReservedTime"));
        view.put("lite topics", master.read(new ListLiteTopics(liteParent, "", 100), ListLiteTopics.Listing::decode));
        return view;
    }
}

package io.pharos.admin.internal.message;

import io.pharos.protocol.extension.TraceEvent;
import io.pharos.protocol.extension.TraceEvent.Kind;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.trace.TraceRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Turns the messages of a trace topic into events. Any client may have written them. */
final class TraceRecords {
    private TraceRecords() {}

    /** The ids that producers have reported for a topic, with an id or key. */
    static Stream<String> idsSentTo(String topic, String key, boolean isId, StoredMessage trace) {
        return TraceRecord.parse(trace.body()).stream()
                .filter(record -> isOf(topic, record))
                .filter(record ->
                        isId ? record.messageId().equals(key) : record.keys().contains(key))
                .map(TraceRecord::messageId);
    }

    /** Apache RocketMQ's clients leave the namespace out. */
    private static boolean isOf(String topic, TraceRecord record) {
        return !record.topic().isEmpty() && (topic.equals(record.topic()) || topic.endsWith("%" + record.topic()));
    }

    /** The events of one message. A malformed record counts if it may concern that message. */
    static List<TraceEvent> eventsOf(String topic, String id, StoredMessage trace) {
        List<TraceEvent> events = new ArrayList<>();
        boolean isMentioned = false;
        for (TraceRecord record : TraceRecord.parse(trace.body())) {
            TraceRecord.Type type = record.type();
            isMentioned |= record.text().contains(id);
            if (type == null && record.text().contains(id)) {
                events.add(malformed(id, trace));
            } else if (type != null
                    && record.messageId().equals(id)
                    && (record.topic().isEmpty() || isOf(topic, record))) {
                events.add(new TraceEvent(
                        id,
                        Kind.REPORTED,
                        record.millis() < 0 ? trace.bornTime().toEpochMilli() : record.millis(),
                        record.topic().isEmpty() ? Quoted.bounded(record.group()) : "",
                        "client " + trace.bornHost() + " " + describe(type, record)));
            }
        }
        return isMentioned ? events : List.of(malformed(id, trace));
    }

    /** Does not quote the record, which may belong to another topic. */
    private static TraceEvent malformed(String id, StoredMessage trace) {
        return new TraceEvent(
                id,
                Kind.MALFORMED,
                trace.storeTime().toEpochMilli(),
                "",
                "client " + trace.bornHost() + " wrote an unreadable record in trace message " + trace.offsetId());
    }

    private static String describe(TraceRecord.Type type, TraceRecord record) {
        return switch (type) {
            case PUB ->
                (record.field(record.fields().size() == 13 ? 12 : 13).equals("true") ? "sent it" : "failed to send it")
                        + " in " + Quoted.bounded(record.field(10)) + " ms, as producer group "
                        + Quoted.bounded(record.group());
            case SUB_BEFORE -> "received it after " + Quoted.bounded(record.field(6)) + " retries";
            case SUB_AFTER ->
                (record.field(4).equals("true") ? "processed it in " : "failed to process it in ")
                        + Quoted.bounded(record.field(3)) + " ms";
            case END_TRANSACTION -> "ended the transaction with " + Quoted.bounded(record.field(11));
            case RECALL -> record.field(6).equals("true") ? "recalled it" : "failed to recall it";
        };
    }
}

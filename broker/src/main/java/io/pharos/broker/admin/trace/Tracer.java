package io.pharos.broker.admin.trace;

import io.pharos.base.Clock;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.consume.expiry.ExpiryTraces;
import io.pharos.broker.consume.lane.LaneTraces;
import io.pharos.broker.consume.lite.LiteProgress;
import io.pharos.broker.consume.order.OrderedQueues;
import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.consume.pop.PopConsumers;
import io.pharos.broker.consume.pop.PopService;
import io.pharos.broker.consume.retry.DroppedLetters;
import io.pharos.broker.core.queue.PausedGroups;
import io.pharos.broker.send.timer.Timers;
import io.pharos.broker.send.transaction.TransactionsFeature;
import io.pharos.broker.state.offset.GroupLag;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.extension.FindWaitingMessages;
import io.pharos.protocol.extension.TraceEvent;
import io.pharos.protocol.extension.TraceMessage;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.message.MessageRecord;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Responds to queries about single messages. It only reads what the broker keeps anyway, from the disk too. Thread-safe. */
public final class Tracer {
    private static final int MAX_MESSAGES = 32;
    private static final int MAX_GROUPS = 256;
    private static final int MAX_RESPONSE_BYTES = 12 << 20;

    private final Sources sources;
    private final GroupStates states;

    /** The parts of the broker that know something about a message. */
    public record Sources(
            StorageFeature storage,
            Topics topics,
            PausedGroups paused,
            Timers timers,
            TransactionsFeature transactions,
            OwedMessages owed,
            Offsets offsets,
            Clients clients,
            PopService pops,
            PopConsumers popConsumers,
            OrderedQueues ordered,
            LiteProgress lite,
            GroupLag lag,
            DroppedLetters dropped,
            LaneTraces lanes,
            ExpiryTraces expiry,
            SqlFilters filters,
            Clock clock) {}

    public Tracer(Sources sources) {
        this.sources = sources;
        states = new GroupStates(sources);
    }

    private MessageSearch searchIn(String topic) {
        if (sources.topics().find(topic) == null) {
            throw new RequestFailed(
                    ResponseCode.TOPIC_NOT_EXIST, "topic " + Quoted.bounded(topic) + " does not exist on this broker");
        }
        if (!sources.storage().store().settings().keyIndex().enabled()) {
            throw new RequestFailed(
                    ResponseCode.ILLEGAL_OPERATION,
                    "this broker cannot search for messages; set messageIndexEnable=true");
        }
        return new MessageSearch(sources, topic);
    }

    public List<TraceEvent> trace(TraceMessage request) {
        MessageSearch search = searchIn(request.topic());
        Map<String, MessageRecord> messages = new LinkedHashMap<>();
        List<MessageRecord> found = find(search, request.key(), request.isId(), true);
        found.forEach(record -> messages.putIfAbsent(MessageSearch.idOf(record), record));
        List<String> groups = List.copyOf(states.groupsOf(request.topic()));
        List<String> shown = groups.subList(0, Math.min(groups.size(), MAX_GROUPS));
        List<TraceEvent> events = new ArrayList<>();
        messages.entrySet().stream()
                .skip(Math.max(0, messages.size() - MAX_MESSAGES))
                .forEach(message -> events.addAll(new Timeline(
                                new MessageSearch(sources, request.topic()), states, request.topic(), message.getKey())
                        .build(message.getValue(), shown)));
        if (messages.isEmpty() && request.isId()) {
            events.addAll(new Timeline(search, states, request.topic(), request.key()).buildCopies(shown));
        }
        if (search.isIncomplete() || messages.size() > MAX_MESSAGES) {
            events.add(remark("the search reached a limit, so further messages may match"));
        }
        if (!messages.isEmpty() && groups.size() > MAX_GROUPS) {
            events.add(remark("only " + MAX_GROUPS + " of " + groups.size() + " consumer groups are shown"));
        }
        return events;
    }

    private static TraceEvent remark(String text) {
        return new TraceEvent("", TraceEvent.Kind.UNKNOWN, TraceEvent.NOW, "", text);
    }

    /** The unexpired records, in the order of the log. */
    private static List<MessageRecord> find(MessageSearch search, String key, boolean isId, boolean withQueued) {
        MessageRecord named = isId ? search.atOffsetId(key) : null;
        if (named != null) {
            return search.isExpired(named) ? List.of() : List.of(named);
        }
        List<MessageRecord> found = new ArrayList<>(search.parked(key, isId));
        List<MessageRecord> queued = search.queued(key, isId);
        // An id that the log has needs no scan. A key may have further messages.
        if (!isId || (found.isEmpty() && queued.isEmpty())) {
            search.timersOutsideTheLog(key, isId).stream()
                    .filter(timer ->
                            found.stream().noneMatch(record -> record.physicalOffset() == timer.physicalOffset()))
                    .toList()
                    .forEach(found::add);
        }
        found.addAll(withQueued ? queued : List.of());
        found.removeIf(search::isExpired);
        found.sort(Comparator.comparingLong(MessageRecord::physicalOffset));
        return found;
    }

    /** The records, one after the other. */
    public byte[] findWaiting(FindWaitingMessages request) {
        MessageSearch search = searchIn(request.topic());
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (MessageRecord record : find(search, request.key(), request.isId(), false)) {
            boolean fits = body.size() == 0 || body.size() + record.size() <= MAX_RESPONSE_BYTES;
            if (fits && !record.topic().equals(request.topic()) && search.isWaiting(record)) {
                body.writeBytes(Json.bytes(record.bytes()));
            }
        }
        return body.toByteArray();
    }
}

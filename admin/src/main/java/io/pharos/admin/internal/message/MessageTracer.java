package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.extension.TraceEvent;
import io.pharos.protocol.extension.TraceEvent.Kind;
import io.pharos.protocol.extension.TraceMessage;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.trace.TraceRecord;
import io.pharos.protocol.route.TopicConfig;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds timelines from what the brokers know, and adds the trace records of clients. A broker that fails is reported. */
public final class MessageTracer {
    /** Brokers return no more for one key. */
    private static final int MAX_TRACE_MESSAGES = 64;

    private static final int MAX_MESSAGES = 32;
    private static final MessageFinder.TimeRange ALWAYS = MessageFinder.TimeRange.of(null, null);

    private final AdminClient client;
    private final MessageFinder finder;
    private final String traceTopic;

    /** Reads trace records from a topic, or from the default one. */
    public MessageTracer(AdminClient client, @Nullable String traceTopic) {
        this.client = client;
        finder = new MessageFinder(client);
        this.traceTopic = Objects.requireNonNullElse(traceTopic, TraceRecord.DEFAULT_TOPIC);
        ResourceNames.checkTopic(this.traceTopic);
    }

    /** The steps and failures of one search. */
    private static final class Collected {
        final Map<String, List<MessageTrace.Step>> steps = new LinkedHashMap<>();
        final List<Outcome> failures = new ArrayList<>();

        void add(String broker, TraceEvent event) {
            steps.computeIfAbsent(event.messageId(), id -> new ArrayList<>())
                    .add(new MessageTrace.Step(
                            event.millis() < 0 ? null : Instant.ofEpochMilli(event.millis()),
                            event.kind().text(),
                            event.group().isEmpty() ? null : event.group(),
                            broker,
                            event.detail(),
                            event.waitsFor()));
        }

        void unknown(String id, String broker, String detail) {
            add(broker, new TraceEvent(id, Kind.UNKNOWN, TraceEvent.NOW, "", detail));
        }
    }

    /**
     * Traces the messages with an id or key, or else with that ordering key.
     *
     * @param isId whether {@code key} is a message id or an offset id
     */
    public Partial<List<MessageTrace>> trace(String topic, String key, boolean isId) {
        return isId ? TypedIds.search(key, id -> traceExactly(topic, id, true)) : traceKey(topic, key);
    }

    private Partial<List<MessageTrace>> traceKey(String topic, String key) {
        Partial<List<MessageTrace>> indexed = traceExactly(topic, key, false);
        if (!indexed.failures().isEmpty()
                || indexed.value().stream().anyMatch(trace -> !trace.id().isEmpty())) {
            return indexed;
        }
        Partial<List<MessageTrace>> all = new Partial<>(new ArrayList<>(), List.of());
        OrderingKeySearch.Result ordered = new OrderingKeySearch(client).newest(topic, key, ALWAYS, MAX_MESSAGES);
        for (String id :
                ordered.messages().stream().map(StoredMessage::id).distinct().toList()) {
            Partial<List<MessageTrace>> one = traceExactly(topic, id, true);
            one.value().stream().filter(trace -> !trace.id().isEmpty()).forEach(all.value()::add);
            all = all.plus(one.failures());
        }
        all.value().addAll(indexed.value());
        if (ordered.gap() != null) {
            all.value()
                    .add(new MessageTrace(
                            "",
                            List.of(new MessageTrace.Step(null, Kind.UNKNOWN.text(), null, "", ordered.gap(), null))));
        }
        return all;
    }

    private Partial<List<MessageTrace>> traceExactly(String topic, String key, boolean isId) {
        MessageFinder.requireText(key);
        TraceMessage request = new TraceMessage(topic, key, isId);
        Partial<Map<BrokerClient, TopicConfig>> brokers = new TopicAdmin(client).locateReadable(topic);
        Partial<Map<BrokerClient, Optional<List<TraceEvent>>>> known = client.gather(
                brokers.value().keySet(),
                broker -> client.find(
                        broker.ref().address(), request, ResponseCode.REQUEST_CODE_NOT_SUPPORTED, TraceEvent::decode));
        Collected all = new Collected();
        Set<String> unsupported = new HashSet<>();
        known.value()
                .forEach((broker, events) -> events.ifPresentOrElse(
                        found -> found.forEach(event -> all.add(broker.name(), event)),
                        () -> unsupported.add(broker.name())));
        addCopiesElsewhere(
                all,
                request,
                known.value().keySet().stream()
                        .filter(broker -> !unsupported.contains(broker.name()))
                        .toList());
        all.steps.replaceAll((id, steps) -> PresentStates.reconcile(steps));
        if (!unsupported.isEmpty()) {
            addStored(all, request, unsupported);
        }
        // Trace records are no way around a broker that refuses the topic.
        if (!known.value().isEmpty()) {
            addReported(all, request);
        }
        List<MessageTrace> traces = all.steps.entrySet().stream()
                .map(message -> new MessageTrace(message.getKey(), StepOrder.sort(message.getValue())))
                .sorted(Comparator.comparing(trace -> trace.steps().getFirst(), StepOrder.BY_TIME))
                .toList();
        return new Partial<>(traces, brokers.failures()).plus(known.failures()).plus(all.failures);
    }

    /** An orderly consumer sends its dead letter to any broker. A broker finds such a copy only by its unique key. */
    private void addCopiesElsewhere(Collected all, TraceMessage request, List<BrokerClient> brokers) {
        for (String id : all.steps.keySet().stream().limit(MAX_MESSAGES).toList()) {
            if (id.isEmpty() || (request.isId() && id.equals(request.key()))) {
                continue;
            }
            List<MessageTrace.Step> steps = all.steps.getOrDefault(id, List.of());
            Partial<Map<BrokerClient, List<TraceEvent>>> found = client.gather(
                    brokers.stream()
                            .filter(broker -> steps.stream()
                                    .noneMatch(step -> step.broker().equals(broker.name())))
                            .toList(),
                    broker -> broker.read(new TraceMessage(request.topic(), id, true), TraceEvent::decode));
            found.value().forEach((broker, events) -> events.forEach(event -> all.add(broker.name(), event)));
            all.failures.addAll(found.failures());
        }
    }

    /** For brokers that can only find a message. */
    private void addStored(Collected all, TraceMessage request, Set<String> brokers) {
        Partial<List<StoredMessage>> found = request.isId()
                ? finder.byId(request.topic(), request.key())
                : finder.byIndexedKey(request.topic(), request.key(), ALWAYS, MAX_MESSAGES);
        all.failures.addAll(found.failures());
        for (StoredMessage message : found.value()) {
            if (brokers.contains(message.broker())) {
                String id = message.id();
                boolean isQueued = message.topic().equals(request.topic());
                all.add(
                        message.broker(),
                        new TraceEvent(
                                id, Kind.SENT, message.bornTime().toEpochMilli(), "", "by " + message.bornHost()));
                all.add(
                        message.broker(),
                        new TraceEvent(
                                id,
                                isQueued ? Kind.STORED : Kind.WAITING,
                                message.storeTime().toEpochMilli(),
                                "",
                                isQueued
                                        ? "queue " + message.queueId() + ", offset " + message.offset()
                                        : "in " + message.topic()));
                all.unknown(id, message.broker(), "this broker does not report what consumer groups have done with it");
            }
        }
    }

    private void addReported(Collected all, TraceMessage request) {
        Partial<Map<BrokerClient, TopicConfig>> holders;
        try {
            holders = new TopicAdmin(client).locateReadable(traceTopic);
        } catch (AdminException absent) {
            if (!traceTopic.equals(TraceRecord.DEFAULT_TOPIC)) {
                throw absent;
            }
            return;
        }
        Set<String> ids = new LinkedHashSet<>(all.steps.keySet());
        ids.remove("");
        for (StoredMessage trace : traceMessages(all, holders, request.key())) {
            TraceRecords.idsSentTo(request.topic(), request.key(), request.isId(), trace)
                    .filter(id -> !id.isBlank() && ids.size() < MAX_MESSAGES)
                    .forEach(ids::add);
        }
        for (String id : ids) {
            boolean isStored = all.steps.containsKey(id);
            for (StoredMessage trace : traceMessages(all, holders, id)) {
                TraceRecords.eventsOf(request.topic(), id, trace).forEach(event -> all.add(trace.broker(), event));
            }
            if (!isStored) {
                all.unknown(id, "", "no broker has found the message; it may have expired");
            }
        }
    }

    /** Trace records are an addition, so a broker that refuses them does not fail the trace. */
    private List<StoredMessage> traceMessages(
            Collected all, Partial<Map<BrokerClient, TopicConfig>> holders, String key) {
        Partial<List<StoredMessage>> found = finder.queued(holders, traceTopic, key, MAX_TRACE_MESSAGES);
        for (Outcome failure : found.ignoring(client.nameServers()).failures()) {
            if (all.steps.getOrDefault("", List.of()).stream()
                    .noneMatch(step -> step.broker().equals(failure.target()))) {
                all.unknown("", failure.target(), "trace records were not read: " + failure.detail());
            }
        }
        return found.value();
    }
}

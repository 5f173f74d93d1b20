package io.pharos.broker.consume.lite;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.memory.Owners;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.broker.core.message.LiteFormat;
import io.pharos.broker.core.message.Send;
import io.pharos.broker.core.message.SendChecks;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.Appended;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Checks and stores the messages of lite topics. Thread-safe. */
final class LiteSends implements SendStage {
    /** New names leave this part of the heap in the budget, so that a group can still get cursors for all of them. */
    private static final int RESERVED_PART = 25;

    /** As every table, names can always use this part. */
    private static final int GUARANTEED_PART = 64;

    private final LiteService service;
    private final LiteState state;
    private final StateLog log;
    private final TableLimit limit;

    LiteSends(LiteService service, StateLog log, MemoryBudget budget) {
        this.service = service;
        this.log = log;
        long heapBytes = budget.heapBytes();
        state = service.context().state();
        MemoryAccount memory = budget.open("lite_topics", MemoryBudget.Kind.STORED, 1)
                .countBy(() -> state.totals().nameBytes());
        limit = budget.report(new TableLimit(
                new TableLimit.Description(
                        "lite_topics",
                        "bytes of lite topics in its memory budget",
                        "remove unused ones, or raise PHAROS_HEAP"),
                () -> Math.max(
                        heapBytes / GUARANTEED_PART,
                        memory.usedBytes() + budget.freeBytes(memory) - heapBytes / RESERVED_PART),
                memory::usedBytes,
                "topic",
                Owners.of(() -> state.parents().keySet(), this::bytesOf)));
    }

    private long bytesOf(String topic) {
        synchronized (state) {
            return state.view(topic).bytes();
        }
    }

    @Override
    public Position position() {
        return Position.INDEX;
    }

    @Override
    public List<String> properties() {
        return LiteFormat.PROPERTIES;
    }

    @Override
    public void checkBatch(SendMessage request) {
        LiteFormat.checkBatch(request.properties());
    }

    @Override
    public Message admit(Message message, TopicConfig topic, boolean isDeferred) {
        if (SendChecks.isRetry(topic)) {
            checkRetry(topic.name().substring(Names.RETRY.length()));
            return message;
        }
        String name = LiteFormat.nameOf(message, isDeferred);
        return name == null ? message : admit(message, name, topic);
    }

    /** Checks a message, and marks it so that every replica adds it to its lite topic. */
    private Message admit(Message message, String name, TopicConfig topic) {
        String problem =
                LiteTopics.isParent(topic) ? LiteTopics.nameProblem(name) : LiteTopics.notAParent(topic.name());
        int maxBytes = MessageProperties.MAX_BYTES - LiteRecords.MAX_ADDED_BYTES;
        if (problem == null
                && message.properties().length() > maxBytes / 3
                && message.properties().getBytes(StandardCharsets.UTF_8).length > maxBytes) {
            problem = "the properties of a lite topic's message may have " + maxBytes + " bytes";
        }
        if (problem != null) {
            throw SendChecks.illegal(problem);
        }
        Parent parent = state.parents().get(topic.name());
        LiteIndex index = parent == null ? null : parent.index;
        String failure = index == null ? null : index.writeFailure();
        if (failure != null) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "the index of lite topics cannot be written: " + failure + "; check the broker's disk");
        }
        // The lock is taken only while the budget is used up.
        if (!limit.hasRoomFor(topic.name(), 1) && !exists(topic.name(), name)) {
            limit.require(topic.name(), 1, LiteTopics.TOO_MANY_NAMES);
        }
        log.requireLevel(service.component());
        return new Message(
                message.topic(),
                message.queueId(),
                message.flag(),
                message.sysFlag(),
                message.bornMillis(),
                message.bornHost(),
                message.reconsumeTimes(),
                Origin.LITE.mark(0),
                message.properties(),
                message.body());
    }

    /** Refuses a retry for a group that would never read it. */
    private void checkRetry(String group) {
        if (service.context().rules().isLiteGroup(group)) {
            throw new RequestFailed(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "group[" + group + "] consumes lite topics and reads no retry topic; send the message to"
                            + " its lite topic again, or use 'pharos lite reset'");
        }
    }

    private boolean exists(String topic, String name) {
        synchronized (state) {
            return state.view(topic).names.find(name) != NameTable.NONE;
        }
    }

    @Override
    public CompletionStage<Reply> store(List<Message> messages, Send send, Next next) {
        boolean hasMark = messages.stream().anyMatch(message -> Origin.LITE.source(message.preparedOffset()) >= 0);
        return hasMark ? send.respond(append(messages, send.waitsForStore())) : next.store(messages);
    }

    private CompletableFuture<Appended> append(List<Message> messages, boolean wait) {
        CompletableFuture<Appended> appended = log.appendBatchUnapplied(messages, wait);
        if (service.isPolled(messages.get(0).topic())) {
            // Records that nobody waits for are applied a few milliseconds later.
            CompletableFuture<Void> unused = log.applied();
        }
        return appended;
    }
}

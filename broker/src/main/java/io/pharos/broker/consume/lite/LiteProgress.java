package io.pharos.broker.consume.lite;

import io.pharos.broker.consume.pop.PopStatus;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.order.GetLiteBacklog;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports what lite groups have done with a message. Thread-safe; may wait for the disk. */
public final class LiteProgress {
    /** The most messages of one name that are searched among those with the same store time. */
    private static final int MAX_SCANNED = 1_024;

    private final LiteService service;
    private final LiteContext context;

    public LiteProgress(LiteService service) {
        this.service = service;
        context = service.context();
    }

    /** The groups that are bound to a parent. */
    public Set<String> groupsOf(String topic) {
        return context.rules().groupsOf(topic).keySet();
    }

    /** Serves a broker that has got names of this one. Never blocks. */
    public CompletableFuture<List<GetLiteBacklog.Name>> backlog(GetLiteBacklog request) {
        service.checkMaster();
        return service.query(() -> {
            synchronized (context.state()) {
                Parent parent = context.state().view(request.topic());
                return CompletableFuture.completedFuture(
                        Stream.of(request.names().split(",", -1))
                                .flatMap(name -> Stream.ofNullable(firstUnfinished(parent, request.group(), name)))
                                .toList());
            }
        });
    }

    private GetLiteBacklog.@Nullable Name firstUnfinished(Parent parent, String group, String name) {
        int id = parent.names.find(name);
        if (id == NameTable.NONE || parent.view(group).committed(id) >= parent.names.end(id)) {
            return null;
        }
        try {
            IndexEntry first = parent.index()
                    .ceiling(parent.names.tail(id), parent.view(group).committed(id));
            return first == null
                    ? null
                    : new GetLiteBacklog.Name(
                            name,
                            first.queueId(),
                            context.rules()
                                    .order()
                                    .versionOf(parent.topic, name, first.queueId(), first.queueOffset()));
        } catch (IOException failure) {
            throw LiteContext.unreadable(failure);
        }
    }

    /** Null if the message is in no lite topic: it has no name, or its name has expired. */
    public @Nullable PopStatus statusOf(String group, MessageRecord record) throws IOException {
        String name = MessageProperties.get(record.properties(), LiteTopics.PROPERTY);
        synchronized (context.state()) {
            Parent parent = context.state().view(record.topic());
            int id = name == null ? NameTable.NONE : parent.names.find(name);
            long offset = id == NameTable.NONE ? -1 : offsetOf(parent, id, record);
            if (offset < 0) {
                return null;
            }
            GroupCursors cursors = parent.view(group);
            LiteLease lease = cursors.lease(id);
            LiteLease.Slot slot = lease == null ? null : lease.slot(offset);
            return slot == null
                    ? new PopStatus(offset < cursors.cursor(id), -1, 0)
                    : new PopStatus(true, slot.visibleAt(), slot.deliveries());
        }
    }

    /** The message's offset in its name; -1 if it was not found. */
    private static long offsetOf(Parent parent, int id, MessageRecord record) throws IOException {
        long tail = parent.names.tail(id);
        long end = parent.names.end(id);
        long from = parent.index().offsetAt(tail, end, record.storeMillis());
        return from >= end
                ? -1
                : parent.index().range(tail, from, Math.min(end, from + MAX_SCANNED)).stream()
                        .filter(entry ->
                                entry.queueId() == record.queueId() && entry.queueOffset() == record.queueOffset())
                        .mapToLong(IndexEntry::offset)
                        .findFirst()
                        .orElse(-1);
    }
}

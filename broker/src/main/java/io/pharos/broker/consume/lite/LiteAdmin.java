package io.pharos.broker.consume.lite;

import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.lite.ResetLiteOffset;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** The requests with which Pharos's tools list lite topics and reset their offsets, and the lag for metrics. Thread-safe. */
final class LiteAdmin {
    private final LiteService service;
    private final LiteContext context;
    private final AtomicBoolean measuring = new AtomicBoolean();
    private volatile Map<String, ListLiteTopics.Listing> measured = Map.of();

    LiteAdmin(LiteService service) {
        this.service = service;
        context = service.context();
    }

    void enter(RequestTable.Builder table) {
        table.onEventLoop(ListLiteTopics.SPEC, (request, exchange) -> list(request))
                .onEventLoop(ResetLiteOffset.SPEC, this::reset);
    }

    /** Returns a parent's settings, or throws {@link RequestFailed}. */
    static TopicConfig requireParent(LiteContext context, String name) {
        TopicConfig topic = context.rules().topic(name);
        if (topic == null) {
            throw new RequestFailed(ResponseCode.TOPIC_NOT_EXIST, "topic[" + Quoted.bounded(name) + "] does not exist");
        }
        if (!LiteTopics.isParent(topic) && !context.state().parents().containsKey(name)) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, LiteTopics.notAParent(name));
        }
        return topic;
    }

    private CompletionStage<Reply> list(ListLiteTopics request) {
        TopicConfig unused = requireParent(context, request.topic());
        return service.query(() -> LiteCensus.take(context, request)).thenApply(listing -> Reply.ok(listing.encode()));
    }

    private CompletionStage<Reply> reset(ResetLiteOffset request, Exchange exchange) {
        service.checkMaster();
        LiteGroup unused = context.rules().consumer(request.group(), request.topic());
        LiteChange.Key key =
                new LiteChange.Key(request.group(), request.topic(), LiteTopics.checked(request.liteTopic()));
        return service.query(() -> {
            long before;
            LiteChange.Seek seek;
            synchronized (context.state()) {
                Parent parent = context.state().view(key.topic());
                int id = parent.names.find(key.name());
                if (id == NameTable.NONE) {
                    throw missing(key);
                }
                before = parent.view(key.group()).committed(id);
                long offset = LiteSubscriptions.offsetOf(parent, parent.view(key.group()), id, request.start());
                seek = new LiteChange.Seek(key, parent.names.generation(id), offset < 0 ? before : offset);
            }
            return context.log().commit(seek).thenApply(applied -> {
                if (!applied) {
                    throw missing(key);
                }
                String offset = Long.toString(seek.offset());
                Audit.changed(
                        "offset reset",
                        key.group() + " of lite topic " + key.topic() + "/" + key.name(),
                        Who.of(exchange),
                        Long.toString(before),
                        offset);
                return Reply.ok(ExtFields.of(ResetLiteOffset.OFFSET, offset));
            });
        });
    }

    private static RequestFailed missing(LiteChange.Key key) {
        return new RequestFailed(
                ResponseCode.QUERY_NOT_FOUND,
                "this broker has no lite topic[" + key.name() + "] in topic[" + key.topic() + "]");
    }

    /** Reports no topic names, because the runtime info needs no right on topics. */
    Map<String, String> runtimeInfo() {
        List<String> withNames;
        synchronized (context.state()) {
            withNames = context.state().parents().values().stream()
                    .filter(parent -> parent.names.size() > 0)
                    .map(parent -> parent.topic)
                    .toList();
        }
        long former = withNames.stream()
                .map(context.rules()::topic)
                .filter(topic -> topic != null && !LiteTopics.isParent(topic))
                .count();
        return former == 0 ? Map.of() : Map.of(RuntimeKeys.FORMER_LITE_PARENTS, Long.toString(former));
    }

    /** The totals of each parent, as they are now. */
    CompletableFuture<Map<String, ListLiteTopics.Listing>> totals() {
        Map<String, ListLiteTopics.Listing> all = new ConcurrentSkipListMap<>();
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (String topic : context.state().parents().keySet()) {
            done = done.thenCompose(earlier -> LiteCensus.take(context, new ListLiteTopics(topic, "", 0)))
                    .thenAccept(listing -> all.put(topic, listing));
        }
        return done.thenApply(last -> all);
    }

    /** Starts to refresh {@link #measured}, unless that is in progress. */
    void measure() {
        if (!measuring.getAndSet(true)) {
            CompletableFuture<?> unused =
                    totals().thenAccept(all -> measured = all).whenComplete((done, failure) -> measuring.set(false));
        }
    }

    /** The last result of {@link #measure}. */
    Map<String, ListLiteTopics.Listing> measured() {
        return measured;
    }
}

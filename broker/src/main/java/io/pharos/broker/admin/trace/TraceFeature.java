package io.pharos.broker.admin.trace;

import static io.pharos.broker.core.request.RequestDescriptor.client;
import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.frontend.bridge.TraceWriter;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.extension.FindWaitingMessages;
import io.pharos.protocol.extension.TraceEvent;
import io.pharos.protocol.extension.TraceMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.remoting.Handler;
import java.time.Duration;
import java.util.concurrent.Executor;

/** Queries about single messages, and the trace records of gRPC clients. */
public final class TraceFeature implements Feature {
    private static final Duration FLUSH_PERIOD = Duration.ofMillis(100);

    private final FeatureContext context;
    private final StorageFeature storage;
    private final Tracer tracer;
    private final LastFailures failures;
    private final TraceWriter writer;

    public TraceFeature(FeatureContext context, Tracer.Sources sources, TraceWriter writer, LastFailures failures) {
        this.failures = failures;
        this.context = context;
        this.writer = writer;
        storage = sources.storage();
        tracer = new Tracer(sources);
    }

    @Override
    public void contribute(Contributions broker) {
        Executor admin = storage.afterCatchUp(broker.pool(Pool.ADMIN));
        broker.requests(
                        query(TraceMessage.SPEC).or(Action.SUB).onTopic(TraceMessage::topic),
                        // It returns bodies, as a query by key does.
                        client(FindWaitingMessages.SPEC, Action.SUB)
                                .or(Action.GET)
                                .onTopic(FindWaitingMessages::topic)
                                .onAnyReplica())
                .on(
                        admin,
                        TraceMessage.SPEC,
                        Handler.answering((request, exchange) ->
                                Reply.ok(TraceEvent.encode(failures.addTo(tracer.trace(request), request.topic())))))
                .on(
                        admin,
                        FindWaitingMessages.SPEC,
                        Handler.answering((request, exchange) -> Reply.ok(tracer.findWaiting(request))));
        broker.metrics(metrics -> metrics.server()
                .counter(
                        "pharos_dropped_trace_records_total",
                        "Trace records of gRPC clients that were not stored.",
                        writer::dropped));
        if (context.config().get().get(BrokerKeys.TRACE_TOPIC_ENABLE)) {
            broker.onStart(() -> context.background().every(FLUSH_PERIOD, writer::flush));
            broker.onStop(StopStage.FLUSH, report -> writer.flush());
        }
    }
}

package io.pharos.client;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.context.Context;
import io.pharos.client.internal.Namespace;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.internal.tracing.Spans;
import io.pharos.client.message.ReceivedMessage;

/** Spans and context propagation for {@link ClientBuilder#tracing}. It needs {@code opentelemetry-api} on the class path. Thread-safe. */
public final class OpenTelemetryTracing {
    private final OpenTelemetry openTelemetry;
    private final Spans withoutNamespace;

    /** Uses the tracer provider and the propagators of this instance. */
    public OpenTelemetryTracing(OpenTelemetry openTelemetry) {
        this.openTelemetry = openTelemetry;
        withoutNamespace = new Spans(openTelemetry, new Namespace(""));
    }

    /** The context of a message's producer, as the parent of a span that processes a polled or popped message. */
    public Context contextOf(ReceivedMessage message) {
        return withoutNamespace.contextOf(message);
    }

    Observer observer(Namespace namespace) {
        return new Spans(openTelemetry, namespace);
    }
}

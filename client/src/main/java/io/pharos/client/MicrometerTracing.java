package io.pharos.client;

import io.micrometer.observation.ObservationRegistry;
import io.pharos.client.internal.Namespace;
import io.pharos.client.internal.tracing.Observations;
import io.pharos.client.internal.tracing.Observer;

/**
 * Observations of sends and listener calls for {@link ClientBuilder#observations}, from which Micrometer Tracing makes
 * spans. It needs {@code micrometer-observation} on the class path. Thread-safe.
 */
public final class MicrometerTracing {
    private final ObservationRegistry registry;

    /** The handlers of this registry carry a trace's context in message properties. */
    public MicrometerTracing(ObservationRegistry registry) {
        this.registry = registry;
    }

    Observer observer(Namespace namespace) {
        return new Observations(registry, namespace);
    }
}

package io.pharos.spring.autoconfigure;

import io.micrometer.observation.ObservationRegistry;
import io.pharos.client.ClientBuilder;
import io.pharos.client.MicrometerTracing;
import io.pharos.client.metrics.ClientMetrics;
import io.pharos.spring.PharosClientCustomizer;
import io.pharos.spring.internal.PharosProperties;
import java.util.Objects;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Prepares the client of a connection with the application's metrics, observations and customizers. */
final class ClientFactory {
    private static final String TRACER = "io.micrometer.tracing.Tracer";

    private final PharosProperties properties;
    private final ConnectionSettings settings;
    private final ConfigurableListableBeanFactory beans;

    ClientFactory(PharosProperties properties, ConnectionSettings settings, ConfigurableListableBeanFactory beans) {
        this.properties = properties;
        this.settings = settings;
        this.beans = beans;
    }

    /** The empty name is the default connection. */
    ClientBuilder builder(String connection) {
        ClientBuilder builder = settings.client(connection);
        beans.getBeanProvider(ClientMetrics.class).ifAvailable(builder::metrics);
        // Actuator always has a registry. Without a tracer, an observation of each message would only repeat the
        // meters.
        if (Objects.requireNonNullElseGet(properties.observationEnabled(), this::hasTracer)) {
            beans.getBeanProvider(ObservationRegistry.class)
                    .ifUnique(registry -> builder.observations(new MicrometerTracing(registry)));
        }
        beans.getBeanProvider(PharosClientCustomizer.class).orderedStream().forEach(customizer -> {
            if (connection.isEmpty()) {
                customizer.customize(builder);
            } else {
                customizer.customize(connection, builder);
            }
        });
        return builder;
    }

    private boolean hasTracer() {
        ClassLoader loader = beans.getBeanClassLoader();
        return ClassUtils.isPresent(TRACER, loader)
                && beans.getBeanNamesForType(ClassUtils.resolveClassName(TRACER, loader), true, false).length > 0;
    }
}

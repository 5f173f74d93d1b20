package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.core.feature.Feature;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Starts a broker with a further feature. */
@NullMarked
public final class ExtendedBroker {
    private ExtendedBroker() {}

    public static Broker start(BrokerConfig config, Feature feature) throws IOException {
        return Broker.start(
                config, BrokerThreads.start(config, Clock.system()), List.of((context, storage) -> feature));
    }
}

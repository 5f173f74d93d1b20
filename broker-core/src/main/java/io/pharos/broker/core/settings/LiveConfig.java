package io.pharos.broker.core.settings;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.LiveSettings;
import io.pharos.remoting.LogLimiter;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ConfigStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The configuration in force, which run-time updates replace. Thread-safe. */
public final class LiveConfig implements Supplier<BrokerConfig> {
    private final ConfigStore<LiveSettings> store;
    private final ServicePermission permission;
    private final List<Consumer<BrokerConfig>> listeners = new CopyOnWriteArrayList<>();
    private volatile BrokerConfig current;

    /** Applies the stored run-time updates to the configuration of this start. */
    public LiveConfig(BrokerConfig start, Clock clock) throws IOException {
        store = start.inForce(
                FileOps.system(), new LogLimiter(clock, "updates that changed nothing", Duration.ofSeconds(10), 20));
        current = start.updated(store.current());
        permission = new ServicePermission(store.live().brokerPermission(), clock);
        store.onChange(this::changed);
    }

    @Override
    public BrokerConfig get() {
        return current;
    }

    public LiveSettings live() {
        return store.live();
    }

    public ConfigStore<LiveSettings> store() {
        return store;
    }

    public ServicePermission permission() {
        return permission;
    }

    /** Adds the keys of a feature, before the broker serves requests. See {@link ConfigStore#declare}. */
    public void declare(List<ConfigKey<?>> keys) {
        store.declare(keys);
        refresh();
    }

    /** Replaces values that no run-time update can change. See {@link ConfigStore#override}. */
    public void override(Map<ConfigKey<?>, Object> values) {
        store.override(values);
        refresh();
    }

    private synchronized BrokerConfig refresh() {
        current = current.updated(store.current());
        return current;
    }

    public void onChange(Consumer<BrokerConfig> listener) {
        listeners.add(listener);
    }

    /** A listener that fails does not keep the update from the others: a stop-write must hold in any case. */
    private void changed(LiveSettings live) {
        BrokerConfig next = refresh();
        permission.change(live.brokerPermission(), Duration.ofSeconds(next.get(BrokerKeys.PERMISSION_GRACE_SECONDS)));
        RuntimeException first = null;
        for (Consumer<BrokerConfig> listener : listeners) {
            try {
                listener.accept(next);
            } catch (RuntimeException failure) {
                first = first == null ? failure : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }
}

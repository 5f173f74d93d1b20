package io.pharos.server.config;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.remoting.LogLimiter;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The effective configuration, and the only way to change it while the server runs.
 *
 * <p>An update applies each entry whose key is {@link ConfigKey.Use#LIVE} and whose value is valid, and reports the
 * others. It is persisted before it takes effect. Only changed keys are stored, in {@code live.gen-<n>} in the data
 * directory, and they override the operator's file at the next start. That file is never modified. Thread-safe; updates
 * are serialized and block on the disk.
 *
 * @param <L> the immutable view that requests read, computed once per change
 */
public final class ConfigStore<L> {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigStore.class);
    private static final String BLACK_LISTED = "Can not update config in black list.";
    private static final int GENERATIONS = 5;

    private final GenerationalFile file;
    private final List<String> corruptFiles;
    private volatile Settings base;
    private volatile KeyCatalog catalog;
    private final Set<String> blackList;
    private final Function<Settings, L> view;
    private final LogLimiter logLimiter;
    private final Object updating = new Object();

    /** Changed keys and their values, as on disk. Guarded by {@link #updating}. */
    private final Map<ConfigKey<?>, Object> overlay;

    /** The stored updates at startup, for the keys that are declared later. */
    private final Map<String, String> stored;

    /** Whether a listener has failed to apply the effective configuration. Guarded by {@link #updating}. */
    private boolean listenerFailed;

    /** Whether adopted settings are missing from the file. Guarded by {@link #updating}. */
    private boolean unsaved;

    private final List<Consumer<L>> listeners = new CopyOnWriteArrayList<>();
    private volatile State<L> state;

    private ConfigStore(
            GenerationalFile file,
            List<String> corruptFiles,
            Settings base,
            Map<ConfigKey<?>, Object> overlay,
            Map<String, String> stored,
            Function<Settings, L> view,
            LogLimiter logLimiter) {
        this.file = file;
        this.corruptFiles = List.copyOf(corruptFiles);
        this.base = base;
        this.catalog = base.catalog();
        this.blackList = base.names(ServerKeys.BLACK_LIST);
        this.view = view;
        this.logLimiter = logLimiter;
        this.overlay = overlay;
        this.stored = stored;
        this.state = State.of(base.with(overlay), view, 0);
    }

    /**
     * Applies the updates of earlier runs on top of the startup configuration.
     *
     * @param directory holds the server's own files
     * @param view computes the view that requests read. It rejects an update by throwing
     *     {@link IllegalArgumentException}
     * @param logLimiter limits the log lines about rejected updates
     * @throws IOException if existing files cannot be read at all; it names the file and the reason
     */
    public static <L> ConfigStore<L> open(
            Settings base, Path directory, Function<Settings, L> view, FileOps ops, LogLimiter logLimiter)
            throws IOException {
        GenerationalFile file = GenerationalFile.sealed(directory.resolve("live"), GENERATIONS, ops);
        GenerationalFile.Loaded loaded = file.load();
        for (String problem : loaded.problems()) {
            LOG.error(
                    "live configuration corrupt problem=[{}] used=[{}]",
                    problem,
                    loaded.source().map(Path::toString).orElse("nothing"));
        }
        Map<ConfigKey<?>, Object> overlay = new HashMap<>();
        String text = new String(loaded.content().orElse(new byte[0]), StandardCharsets.UTF_8);
        Map<String, String> stored = SettingsReader.properties(text);
        stored.forEach((name, value) -> restore(base.catalog().find(name), name, value, overlay));
        dropOutdatedAddresses(file, text, base, overlay);
        overlay.forEach((key, value) -> {
            if (!value.equals(base.get(key))) {
                LOG.warn(
                        "an earlier run-time update overrides the configuration key=[{}] value=[{}] configured=[{}]",
                        key,
                        value,
                        base.get(key));
            }
        });
        return new ConfigStore<>(file, loaded.problems(), base, overlay, stored, view, logLimiter);
    }

    private static void dropOutdatedAddresses(
            GenerationalFile file, String text, Settings base, Map<ConfigKey<?>, Object> overlay) {
        Map<String, Object> kept = new TreeMap<>(SettingsReader.properties(text));
        boolean hasDropped = false;
        for (ConfigKey<?> key : List.copyOf(overlay.keySet())) {
            if (StoredAddresses.isOutdated(text, key, base)) {
                LOG.warn(
                        "an earlier run-time update ends, because the configuration has changed key=[{}] value=[{}]",
                        key,
                        overlay.remove(key));
                kept.remove(key.name());
                hasDropped = true;
            }
        }
        String origins = StoredAddresses.lines(overlay.keySet(), base);
        try {
            if (hasDropped || !text.startsWith(origins)) {
                file.write((origins + Settings.lines(kept)).getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException failure) {
            // A full disk must not prevent the start.
            LOG.warn("run-time updates not rewritten reason=[{}]", failure.toString());
        }
    }

    /**
     * Adds keys that were unknown when the configuration was read, with their configured values and stored updates.
     * Must precede the first update. Listeners are not notified.
     *
     * @throws IllegalArgumentException if a name is in use or looks like that of a secret, or a configured value is invalid
     */
    public void declare(List<ConfigKey<?>> keys) {
        synchronized (updating) {
            Settings extended = base.declaring(keys);
            base = extended;
            catalog = extended.catalog();
            for (ConfigKey<?> key : keys) {
                String value = stored.get(key.name());
                if (value != null) {
                    restore(key, key.name(), value, overlay);
                }
            }
            state = State.of(extended.with(overlay), view, state.updates());
        }
    }

    /**
     * Replaces values of the startup configuration until the server stops. Listeners are not notified.
     */
    public void override(Map<ConfigKey<?>, Object> values) {
        synchronized (updating) {
            base = base.with(values);
            state = State.of(base.with(overlay), view, state.updates());
        }
    }

    /** The effective configuration. */
    public Settings current() {
        return state.settings();
    }

    /** The current view that requests read. */
    public L live() {
        return state.live();
    }

    /** The number of changes since startup. */
    public long updates() {
        return state.updates();
    }

    /**
     * Adds a listener that receives the view after each change. Listeners are called in turn and must not update the
     * configuration. The update's response is sent when all have returned. If one throws, the others are still
     * notified, and the response is an error although the update is in effect. The next update then notifies all
     * listeners again, even if it changes nothing.
     */
    public void onChange(Consumer<L> listener) {
        listeners.add(listener);
    }

    /** One sentence per corrupt file that was found during loading. */
    public List<String> damage() {
        return corruptFiles;
    }

    /**
     * Applies an update that came over the network.
     *
     * @param properties {@code key=value} lines
     * @param caller the caller, for the audit log
     * @throws RequestFailed naming the rejected keys with their reasons, and the applied keys
     */
    public void update(String properties, Who caller) {
        update(properties, caller, Map.of());
    }

    /** Like {@link #update(String, Who)}, with names that stand for another key at run time. */
    public void update(String properties, Who caller, Map<String, ConfigKey<?>> aliases) {
        update(properties, caller, aliases, key -> false, lines -> {});
    }

    /**
     * Like {@link #update(String, Who, Map)}, for a server that shares keys with others.
     *
     * @param share gets the valid entries of shared keys as lines, for {@link #adopt}. If it throws, no other key
     *     changes
     */
    public void update(
            String properties,
            Who caller,
            Map<String, ConfigKey<?>> aliases,
            Predicate<ConfigKey<?>> isShared,
            Consumer<String> share) {
        String peer = caller.peer();
        Map<String, String> entries;
        try {
            entries = SettingsReader.properties(properties);
        } catch (IllegalArgumentException malformed) {
            throw refused(peer, ResponseCode.SYSTEM_ERROR, "string2Properties error");
        }
        refuseBlackListed(entries, peer);
        aliases.forEach((alias, key) -> {
            String value = entries.remove(alias);
            if (value != null) {
                refuseBlackListed(Map.of(key.name(), value), peer);
                entries.putIfAbsent(key.name(), value);
            }
        });
        Settings before = state.settings();
        Map<ConfigKey<?>, Object> shared = new HashMap<>(new ConfigUpdate(entries, before, view).accepted());
        shared.keySet().removeIf(isShared.negate());
        if (!shared.isEmpty()) {
            // Outside the lock, because another thread may adopt the lines meanwhile.
            share.accept(lines(shared));
            audit(shared, before, caller);
        }
        synchronized (updating) {
            ConfigUpdate update = new ConfigUpdate(entries, state.settings(), view);
            Map<ConfigKey<?>, Object> own = new HashMap<>(update.accepted());
            own.keySet().removeIf(isShared);
            apply(own, caller);
            String failure = update.failure();
            if (failure != null) {
                throw refused(peer, ResponseCode.SYSTEM_ERROR, failure);
            }
        }
    }

    /**
     * Applies settings that were decided elsewhere. Invalid entries are logged and skipped. A listener's failure is
     * logged, and reported by {@link #requireFollowed}.
     *
     * @param discarded keys whose earlier updates no longer apply
     * @throws IOException if the settings are in effect but not on disk; the next call writes them again
     */
    public void adopt(String properties, Predicate<ConfigKey<?>> discarded) throws IOException {
        synchronized (updating) {
            Map<ConfigKey<?>, Object> next = new HashMap<>(overlay);
            next.keySet().removeIf(discarded);
            ConfigUpdate update = new ConfigUpdate(SettingsReader.properties(properties), base.with(next), view);
            if (update.failure() != null) {
                LOG.error("shared settings not adopted in full reason=[{}]", update.failure());
            }
            next.putAll(update.accepted());
            if (!next.equals(overlay)) {
                state = State.of(base.with(next), view, state.updates() + 1);
                overlay.clear();
                overlay.putAll(next);
                unsaved = true;
                LOG.info("shared settings adopted values=[{}]", update.accepted());
                try {
                    notifyListeners(state.live());
                } catch (RequestFailed failure) {
                    LOG.error("shared settings only partly applied reason=[{}]", failure.remark());
                }
            }
            if (unsaved) {
                file.write(encode(overlay));
                unsaved = false;
            }
        }
    }

    /**
     * Notifies the listeners again if one of them has failed.
     *
     * @throws RequestFailed if one fails again
     */
    public void requireFollowed() {
        synchronized (updating) {
            if (listenerFailed) {
                notifyListeners(state.live());
            }
        }
    }

    /** The run-time updates of some keys, as lines for {@link #adopt}. */
    public String overrides(Predicate<ConfigKey<?>> selected) {
        synchronized (updating) {
            Map<ConfigKey<?>, Object> values = new HashMap<>(overlay);
            values.keySet().removeIf(selected.negate());
            return lines(values);
        }
    }

    private static void audit(Map<ConfigKey<?>, Object> changes, Settings before, Who caller) {
        changes.forEach((key, value) -> Audit.changed(
                "config updated", key.name(), caller, String.valueOf(before.get(key)), String.valueOf(value)));
    }

    private void apply(Map<ConfigKey<?>, Object> changes, Who caller) {
        Map<ConfigKey<?>, Object> changed = new HashMap<>(overlay);
        changed.putAll(changes);
        if (changed.equals(overlay)) {
            requireFollowed();
            return;
        }
        State<L> before = state;
        State<L> after = State.of(before.settings().with(changes), view, before.updates() + 1);
        store(changed, caller.peer());
        audit(changes, before.settings(), caller);
        overlay.putAll(changes);
        state = after;
        notifyListeners(after.live());
    }

    private void notifyListeners(L live) {
        String reason = null;
        for (Consumer<L> listener : listeners) {
            try {
                listener.accept(live);
            } catch (RequestFailed known) {
                reason = known.remark();
            } catch (RuntimeException failure) {
                LOG.error("config update only partly applied", failure);
                reason = "see the log of the " + catalog.server();
            }
        }
        listenerFailed = reason != null;
        if (listenerFailed) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "config update stored and in force, but applying it partly failed; send it again: " + reason);
        }
    }

    private void store(Map<ConfigKey<?>, Object> changed, String peer) {
        try {
            file.write(encode(changed));
        } catch (IOException failure) {
            if (logLimiter.allows()) {
                LOG.error("config update not stored peer=[{}]", peer, failure);
            }
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "config update not applied: it could not be stored, see the log of the " + catalog.server());
        }
    }

    private void refuseBlackListed(Map<String, String> entries, String peer) {
        List<String> named = entries.keySet().stream()
                .filter(name -> blackList.contains(name) || isLocationKey(name))
                .toList();
        if (!named.isEmpty()) {
            throw refused(
                    peer,
                    ResponseCode.NO_PERMISSION,
                    BLACK_LISTED + " Keys: " + Quoted.bounded(String.join(", ", named)));
        }
    }

    private boolean isLocationKey(String name) {
        ConfigKey<?> key = catalog.find(name);
        return key != null && key.use() == ConfigKey.Use.PLACE;
    }

    private RequestFailed refused(String peer, int code, String remark) {
        if (logLimiter.allows()) {
            LOG.warn("config update refused peer=[{}] code=[{}] reason=[{}]", peer, code, remark);
        }
        return new RequestFailed(code, remark);
    }

    private static void restore(
            @Nullable ConfigKey<?> key, String name, String value, Map<ConfigKey<?>, Object> overlay) {
        if (key == null || key.use() != ConfigKey.Use.LIVE) {
            LOG.warn("live configuration entry ignored key=[{}] reason=[not a live key]", Quoted.bounded(name));
            return;
        }
        try {
            overlay.put(key, key.parse(value));
            LOG.info("live configuration applied key=[{}] value=[{}]", name, value);
        } catch (IllegalArgumentException refused) {
            LOG.warn("live configuration entry ignored key=[{}] reason=[{}]", name, refused.getMessage());
        }
    }

    private byte[] encode(Map<ConfigKey<?>, Object> updates) {
        return (StoredAddresses.lines(updates.keySet(), base) + lines(updates)).getBytes(StandardCharsets.UTF_8);
    }

    private static String lines(Map<ConfigKey<?>, Object> overlay) {
        Map<String, Object> sorted = new TreeMap<>();
        overlay.forEach((key, value) -> sorted.put(key.name(), value));
        return Settings.lines(sorted);
    }

    /**
     * The effective configuration.
     *
     * @param live the view that requests read
     * @param updates the number of changes since startup
     */
    private record State<L>(Settings settings, L live, long updates) {
        static <L> State<L> of(Settings settings, Function<Settings, L> view, long updates) {
            return new State<>(settings, view.apply(settings), updates);
        }
    }
}

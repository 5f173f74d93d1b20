package io.pharos.admin.internal.storage;

import io.pharos.admin.internal.cluster.KeyValues;
import java.util.List;
import java.util.stream.Stream;

/** Compares the settings that decide which messages a broker keeps with those of its successor, which has its own file. */
public record StorageSettings(KeyValues master, KeyValues successor) {
    /** The keys with which the successor would delete messages that the master keeps. */
    public Stream<String> deletingEarlier() {
        return Stream.concat(lower("fileReservedTime"), changedFrom("cleanFileForciblyEnable", "false"));
    }

    /** Describes each setting with which a Pharos successor would lose, refuse or mistime messages. */
    public List<String> harmfulDifferences() {
        return Stream.of(
                        deletingEarlier(),
                        lower("maxMessageSize"),
                        lower("timerMaxDelaySec"),
                        changed("messageDelayLevel"),
                        changed("tieredStoreUrl")
                                .filter(key -> value(master, key).contains("://")),
                        changedFrom("tieredBackup", "true"))
                .flatMap(keys -> keys)
                .map(key -> key + "=" + value(successor, key) + " instead of " + value(master, key))
                .toList();
    }

    private Stream<String> lower(String name) {
        return changed(name).filter(key -> successor.number(key) < master.number(key));
    }

    private Stream<String> changedFrom(String name, String safeValue) {
        return changed(name).filter(key -> value(master, key).equals(safeValue));
    }

    private Stream<String> changed(String name) {
        return Stream.of(name).filter(key -> !value(master, key).equals(value(successor, key)));
    }

    private static String value(KeyValues config, String key) {
        return config.values().getOrDefault(key, "").strip();
    }
}

package io.pharos.broker.admin.catalog;

import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.route.Names;
import java.util.List;
import java.util.Set;

/**
 * Counts the messages that a slave copies as served by it. Its master may accept them without knowing of a deletion, and may be gone
 * when the slave takes over and learns of that. Thread-safe; blocks.
 */
final class CopiedMessages {
    private static final List<String> GROUP_PREFIXES = List.of(Names.RETRY, Names.DEAD_LETTERS);

    private final CatalogSources sources;
    private final BrokerTables tables;
    private final ServedNames served;

    /** The end of the commit log at the previous call; the maximum before the first. */
    private long checkedEnd = Long.MAX_VALUE;

    private boolean wasMaster;
    private Set<Key> removed = Set.of();

    CopiedMessages(CatalogSources sources, BrokerTables tables, ServedNames served) {
        this.sources = sources;
        this.tables = tables;
        this.served = served;
    }

    /** Sets the names whose deletion or purge this replica knows of, and its master has not applied. */
    synchronized void awaitRemovalOf(Set<Key> keys) {
        removed = keys;
    }

    /** Records the names that have got messages since the previous call. */
    synchronized void collect() {
        long end = sources.storage().store().logEnd();
        boolean isMaster = sources.isMaster();
        // What a master adds by itself, such as due timers, is no use by a client.
        if (end > checkedEnd && !wasMaster && !isMaster) {
            removed.stream().filter(this::hasNewMessages).forEach(served::servedWithoutObserver);
            if (served.isRecording()) {
                sources.topics().all().keySet().stream()
                        .filter(topic -> tables.hasMessagesFrom(topic, checkedEnd))
                        .map(CopiedMessages::ownerOf)
                        .forEach(served::served);
            }
        }
        checkedEnd = end;
        wasMaster = isMaster;
    }

    private boolean hasNewMessages(Key key) {
        return key.kind() == CatalogKind.GROUP
                ? GROUP_PREFIXES.stream().anyMatch(prefix -> tables.hasMessagesFrom(prefix + key.name(), checkedEnd))
                : tables.hasMessagesFrom(key.name(), checkedEnd);
    }

    private static Key ownerOf(String topic) {
        return GROUP_PREFIXES.stream()
                .filter(topic::startsWith)
                .map(prefix -> new Key(CatalogKind.GROUP, topic.substring(prefix.length())))
                .findAny()
                .orElseGet(() -> new Key(CatalogKind.TOPIC, topic));
    }
}

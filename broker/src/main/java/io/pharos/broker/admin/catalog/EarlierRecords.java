package io.pharos.broker.admin.catalog;

import static java.util.Objects.requireNonNullElse;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.catalog.GetCatalogStatus.Removal;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over what Pharos 1.2.0 has recorded on the name servers for a group that was down. A record names a subject and a time, so
 * the value comes from the groups that have not missed that change. One thread uses it.
 */
final class EarlierRecords {

    private static final Logger LOG = LoggerFactory.getLogger(EarlierRecords.class);

    private final ClusterDirectory directory;
    private final PeerMasters peers;
    private final ChangeRecorder recorder;
    private final BrokerTables tables;
    private final String namespace;

    private Map<String, Long> records = new HashMap<>();
    private List<Key> subjects = List.of();
    private boolean isLoaded;

    EarlierRecords(ClusterDirectory directory, PeerMasters peers, ChangeRecorder recorder, BrokerTables tables) {
        this.directory = directory;
        this.peers = peers;
        this.recorder = recorder;
        this.tables = tables;
        namespace = NoteKeys.earlier(directory.sources().self());
    }

    private static String recordOf(Key key) {
        return NoteKeys.of(
                key.kind(),
                key.kind() == CatalogKind.QUOTA ? BrokerTables.quotaOf(key).toString() : key.name());
    }

    /** The current values of the subjects that another broker has records of. */
    static List<OfferedEntry> valuesFor(BrokerTables tables, String records) {
        Set<String> keys = Set.copyOf(List.of(records.split(" ", -1)));
        return tables.keys()
                .filter(key -> keys.contains(recordOf(key)))
                .map(key -> new OfferedEntry(Entry.empty(key), tables.export(key)))
                .toList();
    }

    /** Reads the records once, because no release writes them any more. */
    void load() {
        if (isLoaded) {
            return;
        }
        isLoaded = true;
        records = new HashMap<>(directory.notes(namespace));
        subjects = records.isEmpty()
                ? List.of()
                : tables.keys()
                        .filter(key -> records.containsKey(recordOf(key)))
                        .toList();
    }

    boolean isEmpty() {
        return records.isEmpty();
    }

    /** The subjects of this group that may lack a recorded change. */
    Stream<Key> unsettled() {
        return subjects.stream().filter(this::isOpen);
    }

    private boolean isOpen(Key key) {
        Long millis = records.get(recordOf(key));
        return millis != null && !recorder.isMarked(namespace + " " + recordOf(key), millis);
    }

    /** The recorded deletions and purges. They count only for a group that waits for its undrain. */
    Stream<Removal> removals() {
        return records.entrySet().stream()
                .filter(record -> NoteKeys.isRemoval(record.getKey()))
                .map(record -> {
                    String key = record.getKey();
                    boolean isPurge = key.startsWith("PURGED_");
                    return new Removal(
                            key.startsWith("DELETED_GROUP:"),
                            key.substring(key.indexOf(':') + 1),
                            isPurge,
                            record.getValue() - (isPurge ? 1 : 0));
                });
    }

    void repeatRemovals() {
        removals().forEach(tables::repeat);
        records.keySet().removeIf(NoteKeys::isRemoval);
    }

    /**
     * Copies the recorded subjects. A user stays unsettled while it is as no other group has it.
     *
     * @param masters of the other members that respond, by address
     * @param areAll whether those are all other members that can send their values
     */
    void copy(Map<String, String> masters, boolean areAll) {
        Map<String, Page> pages =
                records.isEmpty() ? Map.of() : peers.fetch(masters, null, 0, String.join(" ", records.keySet()));
        Map<String, Map<String, Long>> othersRecords = new HashMap<>();
        Set<Key> keys = new TreeSet<>(subjects);
        pages.forEach((address, page) -> {
            othersRecords.put(address, directory.notes(NoteKeys.earlier(String.valueOf(masters.get(address)))));
            page.offers().forEach(offer -> keys.add(offer.entry().key()));
        });
        keys.removeIf(key -> !isOpen(key));
        for (Key key : keys) {
            long millis = records.getOrDefault(recordOf(key), 0L);
            List<OfferedEntry> offers = new ArrayList<>();
            pages.forEach((address, page) -> {
                if (othersRecords.getOrDefault(address, Map.of()).getOrDefault(recordOf(key), 0L) < millis) {
                    offers.add(page.offers().stream()
                            .filter(offer -> offer.entry().key().equals(key))
                            .findAny()
                            .orElse(new OfferedEntry(Entry.empty(key), null)));
                }
            });
            try {
                synchronized (recorder) {
                    if (settle(key, millis, offers, areAll && pages.size() == masters.size())) {
                        recorder.mark(namespace + " " + recordOf(key), millis);
                    }
                }
            } catch (RequestFailed refused) {
                if (directory.sources().context().logLimiter().allows()) {
                    LOG.warn(
                            "earlier change not copied, see 'pharos doctor' subject=[{}] reason=[{}]",
                            key,
                            Quoted.boundedReason(refused.remark()));
                }
            }
        }
    }

    /** Returns whether the record is of no further use. */
    private boolean settle(Key key, long millis, List<OfferedEntry> offers, boolean areAll) {
        if (offers.stream().anyMatch(new OfferedEntry(Entry.empty(key), tables.export(key))::agreesWith)) {
            return true;
        } else if (!areAll) {
            return false;
        } else if (offers.isEmpty()) {
            return true;
        } else if (key.kind() == CatalogKind.USER
                && tables.read(key) != null
                && directory.sources().users().wasDeletedSince(key.name(), millis)) {
            // The record has outlasted its change, and the user is a later one of the same name.
            return true;
        } else if (!offers.stream().allMatch(offers.get(0)::agreesWith)) {
            return key.kind() != CatalogKind.USER || tables.read(key) == null;
        }
        Map<String, String> theirs = offers.get(0).current();
        Map<String, String> local = tables.read(key);
        if (theirs == null && !key.kind().holdsMessages()) {
            tables.delete(key);
        } else if (theirs != null && (local != null || key.kind() != CatalogKind.TOPIC)) {
            Map<String, String> wanted = new TreeMap<>(theirs);
            ConfigFields.keepReadQueues(requireNonNullElse(local, theirs), wanted);
            tables.write(key, wanted);
        }
        return true;
    }

    /**
     * Ends the records that are settled, once all members have responded to this member.
     *
     * @param keepsRecords whether an earlier store of this group may return, and need them
     */
    void finish(boolean keepsRecords) {
        List<String> open = unsettled().map(EarlierRecords::recordOf).toList();
        records.keySet().stream()
                .filter(record -> !keepsRecords && !open.contains(record))
                .forEach(record -> directory.deleteNote(namespace, record));
        records.keySet().retainAll(open);
    }

    void forget() {
        records.clear();
    }
}

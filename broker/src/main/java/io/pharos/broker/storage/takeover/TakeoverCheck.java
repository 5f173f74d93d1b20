package io.pharos.broker.storage.takeover;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.store.offline.OfflineStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds, before anything is written, what an Apache RocketMQ store holds that Pharos would leave undelivered. */
public final class TakeoverCheck {
    private static final Logger LOG = LoggerFactory.getLogger(TakeoverCheck.class);

    private TakeoverCheck() {}

    /**
     * Checks a store. Findings are only logged when the takeover is forced, or Pharos has run on the store before.
     *
     * @param importsPops whether the broker starts as the master, which takes over the unacknowledged pop messages
     * @throws IOException with the findings and their remedies; the store is unchanged
     */
    public static void run(Path root, Path commitLog, long timerSlotMillis, boolean forced, boolean importsPops)
            throws IOException {
        Findings findings = new Findings();
        try {
            ApacheTables tables = new ApacheTables(root.resolve("config"));
            tables.findUnsupportedTopics(findings);
            OfflineStore store = new OfflineStore(root, commitLog);
            findLiteTopics(store, tables, findings);
            findRocksDbState(root, findings);
            if (!importsPops) {
                new PendingMessages(store, tables, findings).count(timerSlotMillis);
            }
        } catch (IOException | RequestFailed unreadable) {
            findings.add(Findings.Kind.UNCHECKED, String.valueOf(unreadable.getMessage()));
        }
        List<String> found = findings.describe();
        if (!found.isEmpty() && !forced && !hasPharosFiles(root)) {
            throw new IOException("store " + root + " holds data of Apache RocketMQ that Pharos cannot deliver: "
                    + String.join("; ", found)
                    + ". Nothing was changed. Resolve this with Apache RocketMQ running, or set forceStoreTakeover=true:"
                    + " these messages then stay undelivered and are deleted after fileReservedTime");
        }
        found.forEach(finding -> LOG.warn(
                "store holds data that only Apache RocketMQ delivers, until fileReservedTime deletes it: {}", finding));
    }

    private static void findRocksDbState(Path root, Findings findings) {
        for (String rocksDb : List.of("kvStore", "consumequeue/RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC")) {
            if (Files.isDirectory(root.resolve(rocksDb))) {
                findings.add(Findings.Kind.UNCHECKED, "RocksDB state of " + rocksDb);
            }
        }
    }

    /** Apache RocketMQ may keep their queues in RocksDB, so any parent with messages counts until Pharos has run here. */
    private static void findLiteTopics(OfflineStore store, ApacheTables tables, Findings findings) throws IOException {
        Set<String> parents = new TreeSet<>();
        for (String queue : store.topics("%LMQ%")) {
            String[] parts = queue.split("\\$", -1);
            parents.add(parts.length == 3 ? parts[1] : "%LMQ%");
        }
        if (!hasPharosFiles(store.root())) {
            tables.liteParents().stream().filter(store.topics("")::contains).forEach(parents::add);
        }
        parents.forEach(parent -> findings.add(Findings.Kind.LITE_TOPIC, parent));
    }

    /** Only Pharos writes generations of files. */
    private static boolean hasPharosFiles(Path root) throws IOException {
        return Stream.concat(
                        OfflineStore.children(root).stream(), OfflineStore.children(root.resolve("config")).stream())
                .anyMatch(name -> name.contains(".gen-"));
    }
}

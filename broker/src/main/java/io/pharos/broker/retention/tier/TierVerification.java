package io.pharos.broker.retention.tier;

import io.pharos.store.object.NoSuchObjectException;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.tier.CorruptPackException;
import io.pharos.store.tier.ObjectCatalog;
import io.pharos.store.tier.Pack;
import io.pharos.store.tier.PackReader;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The objects in a tier, compared with its catalog. The lists hold keys.
 *
 * @param strays objects that the catalog does not know. A broker never deletes those
 */
public record TierVerification(
        long packs, long bytes, List<String> missing, List<String> corrupt, List<String> strays) {
    /** Lists the objects, and with {@code deep} also checks all their bytes. Uploads and deletions may continue meanwhile. */
    static TierVerification of(ObjectStore objects, Supplier<ObjectCatalog> catalog, boolean deep) throws IOException {
        List<Pack> packs = catalog.get().packs();
        List<ObjectCatalog.Backup> backups = catalog.get().backups();
        Set<String> known = keysOf(catalog.get());
        Map<String, Long> sizes = new HashMap<>();
        objects.list("").forEach(object -> sizes.put(object.key(), object.size()));
        known.addAll(keysOf(catalog.get()));
        List<String> missing = new ArrayList<>();
        List<String> corrupt = new ArrayList<>();
        for (Pack pack : packs) {
            Long size = sizes.get(pack.key());
            if (size == null) {
                missing.add(pack.key());
            } else if (size != pack.size() || (deep && !isIntact(objects, pack))) {
                corrupt.add(pack.key());
            }
        }
        for (ObjectCatalog.Backup backup : backups) {
            Long size = sizes.get(backup.key());
            if (size == null) {
                missing.add(backup.key());
            } else if (deep && !isIntact(objects, backup, size)) {
                corrupt.add(backup.key());
            }
        }
        Set<String> live = liveKeysOf(catalog.get());
        return new TierVerification(
                packs.size(),
                packs.stream().mapToLong(Pack::size).sum(),
                missing.stream().filter(live::contains).toList(),
                corrupt.stream().filter(live::contains).toList(),
                sizes.keySet().stream()
                        .filter(key -> !known.contains(key))
                        .sorted()
                        .toList());
    }

    private static boolean isIntact(ObjectStore objects, Pack pack) throws IOException {
        try {
            PackReader.verify(objects, pack);
            return true;
        } catch (CorruptPackException | NoSuchObjectException wrong) {
            return false;
        }
    }

    /** A backup that was replaced since the listing is gone, and no longer among the live keys. */
    private static boolean isIntact(ObjectStore objects, ObjectCatalog.Backup backup, long size) throws IOException {
        try {
            return BackupArchive.download(objects, backup.key(), size, OutputStream.nullOutputStream());
        } catch (NoSuchObjectException deleted) {
            return false;
        }
    }

    private static Set<String> liveKeysOf(ObjectCatalog catalog) {
        Set<String> keys = new HashSet<>();
        catalog.packs().forEach(pack -> keys.add(pack.key()));
        catalog.backups().forEach(backup -> keys.add(backup.key()));
        return keys;
    }

    private static Set<String> keysOf(ObjectCatalog catalog) {
        List<String> intended = catalog.intended();
        Set<String> keys = liveKeysOf(catalog);
        keys.addAll(intended);
        keys.addAll(catalog.tombstones().keySet());
        keys.addAll(List.of(Owner.KEY, Site.KEY, BucketClock.KEY));
        return keys;
    }
}

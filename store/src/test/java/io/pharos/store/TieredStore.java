package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.ObjectStores;
import io.pharos.store.object.S3Settings;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.tier.CatalogChange;
import io.pharos.store.tier.LogWindow;
import io.pharos.store.tier.ObjectCatalog;
import io.pharos.store.tier.Pack;
import io.pharos.store.tier.PackName;
import io.pharos.store.tier.PackReader;
import io.pharos.store.tier.PackWriter;
import io.pharos.store.tier.QueueSpan;
import io.pharos.store.tier.TierPools;
import io.pharos.store.tier.TierReader;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/** Gives a store tiered storage in a directory, without a broker: its catalog changes directly. */
final class TieredStore implements AutoCloseable {
    final ObjectCatalog catalog = new ObjectCatalog();
    final ObjectStore objects;
    final TierReader reader;
    final PackReader packs;

    private final TierPools pools = new TierPools();
    private final MessageStore store;
    private final Path directory;

    TieredStore(MessageStore store, Path directory, long localBytes) throws IOException {
        this(store, directory, localBytes, new ManualClock());
    }

    TieredStore(MessageStore store, Path directory, long localBytes, Clock clock) throws IOException {
        this.store = store;
        this.directory = directory;
        objects = ObjectStores.open("file://" + directory.resolve("bucket"), S3Settings.DEFAULTS);
        packs = new PackReader(
                objects, directory.resolve("indexes"), 32 << 20, Duration.ofMinutes(1), pools.downloads());
        reader = readerOf(catalog, clock);
        catalog.apply(new CatalogChange.Claim(new ObjectCatalog.Identity("store", 0)), 0);
        store.localTier().attach(reader, catalog::uploadedTo, localBytes);
    }

    TierReader readerOf(ObjectCatalog listing, Clock clock) {
        return new TierReader(() -> listing, packs, pools.prefetches(), clock);
    }

    /** Uploads one window of up to 512 MiB. */
    void upload(ToIntFunction<String> retentionHours) throws IOException {
        LogWindow window = new LogWindow(store.log(), store.localTier(), catalog.uploadedTo());
        window.extend(Math.min(store.readableTo(), window.from() + (512 << 20)), record -> true);
        List<Pack> written = new ArrayList<>();
        List<QueueSpan> spans = new ArrayList<>();
        for (Map.Entry<Integer, List<QueueKey>> queues :
                window.classes(retentionHours).entrySet()) {
            PackName name = new PackName(0, window.from(), 0, queues.getKey());
            PackWriter.Written pack = PackWriter.write(window, queues.getValue(), name, directory.resolve("spool"));
            objects.put(name.key(), pack.file());
            written.add(pack.pack());
            spans.addAll(pack.spans());
        }
        for (CatalogChange change : List.of(
                new CatalogChange.Intent(written.stream().map(Pack::key).toList(), 0),
                new CatalogChange.Commit(window.from(), window.to(), written, spans))) {
            catalog.apply(CatalogChange.decode(change.encode()), 0);
        }
    }

    @Override
    public void close() {
        pools.close();
    }
}

package io.pharos.bench;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.store.internal.tier.Catalog;
import io.pharos.store.internal.tier.CatalogChange;
import io.pharos.store.internal.tier.Pack;
import io.pharos.store.internal.tier.PackName;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;

/** Adds packs that do not exist to the catalog of a stopped broker, to measure its startup. */
final class GeneratedCatalog {
    private static final long PACK_BYTES = 128L << 20;

    /** Before the catalog, its snapshot has a log offset, and the id and the length of an incomplete change. */
    private static final int HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;

    private GeneratedCatalog() {}

    static void add(Path store, long bytes) throws IOException {
        GenerationalFile file = GenerationalFile.sealed(store.resolve("config/state/tier"), 2, FileOps.system());
        InputStream snapshot = new ByteArrayInputStream(file.load().content().orElseThrow());
        byte[] header = snapshot.readNBytes(HEADER_BYTES);
        Catalog catalog = Catalog.readFrom(snapshot);
        long now = Clock.system().wallMillis();
        long end = catalog.uploadedTo();
        List<Pack> packs = LongStream.range(0, bytes / PACK_BYTES)
                .mapToObj(number ->
                        new Pack(new PackName(0, end, number, 24 * 365), end, now, now, -1, PACK_BYTES, 4_096, 64, 0))
                .toList();
        catalog.apply(new CatalogChange.Intent(packs.stream().map(Pack::key).toList(), now), end);
        catalog.apply(new CatalogChange.Commit(end, end, packs, List.of()), end);
        file.writeStreamed(out -> {
            out.write(header);
            catalog.writeTo(out);
        });
    }
}

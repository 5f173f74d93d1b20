package io.pharos.broker.admin.catalog;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * The body of a response to FETCH_CATALOG.
 *
 * @param nextBucket where the next page starts; 0 if this is the last
 */
record Page(List<String> ids, long digest, long latest, int nextBucket, List<OfferedEntry> offers) {
    private static final int TARGET_BYTES = 1 << 20;

    static Page of(Catalog catalog, int nextBucket, List<OfferedEntry> offers) {
        return new Page(CatalogMembers.idsOf(catalog), catalog.digest(), catalog.latest(), nextBucket, offers);
    }

    /** The entries of the buckets in which another catalog differs, without some subjects. */
    static Page ofDifferences(Catalog catalog, Tables tables, long[] theirs, int firstBucket, Set<Key> omitted) {
        long[] own = catalog.digests();
        List<OfferedEntry> offers = new ArrayList<>();
        Encoder measured = new Encoder();
        int bucket = firstBucket;
        for (; bucket < Catalog.BUCKETS && measured.size() < TARGET_BYTES; bucket++) {
            for (Key key : own[bucket] == theirs[bucket] ? List.<Key>of() : catalog.keysIn(bucket)) {
                if (omitted.contains(key)) {
                    continue;
                }
                // In this order, the values are never older than the entry.
                OfferedEntry offer = new OfferedEntry(catalog.get(key), tables.export(key));
                offer.write(measured);
                offers.add(offer);
            }
        }
        return of(catalog, bucket < Catalog.BUCKETS ? bucket : 0, offers);
    }

    /** Whether it comes from another cluster of the same name. */
    boolean isForeignTo(Catalog catalog) {
        List<String> own = CatalogMembers.idsOf(catalog);
        return !own.isEmpty() && !ids.isEmpty() && Collections.disjoint(own, ids);
    }

    byte[] encode() {
        Encoder out = new Encoder();
        return out.list(ids, out::text)
                .int64(digest)
                .int64(latest)
                .number(nextBucket)
                .list(offers, offer -> offer.write(out))
                .toBytes();
    }

    static Page decode(ByteBuffer body) {
        Decoder in = new Decoder(body);
        return new Page(
                in.list(in::text), in.int64(), in.int64(), (int) in.number(), in.list(() -> OfferedEntry.read(in)));
    }

    static String formatDigests(long[] digests) {
        ByteBuffer bytes = ByteBuffer.allocate(digests.length * Long.BYTES);
        bytes.asLongBuffer().put(digests);
        return Base64.getEncoder().encodeToString(bytes.array());
    }

    static long[] parseDigests(String text) {
        try {
            long[] digests = new long[Catalog.BUCKETS];
            ByteBuffer.wrap(Base64.getDecoder().decode(text)).asLongBuffer().get(digests);
            return digests;
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "digests must be " + Catalog.BUCKETS + " numbers of 8 bytes in Base64");
        }
    }
}

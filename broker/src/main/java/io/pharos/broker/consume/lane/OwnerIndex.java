package io.pharos.broker.consume.lane;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.storage.store.RecordScan;
import io.pharos.store.MessageStore;
import io.pharos.store.QueueName;
import java.io.IOException;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which group owns each message, so that the lag of a base group and of all its lanes costs one read of a record.
 * Thread-safe, because concurrent readers store the same values. Blocks on disk I/O for records that it does not know.
 */
final class OwnerIndex {
    private static final int PAGE_SIZE = 1_024;

    /** A page takes about 2.5 KiB, so the index uses at most 2% of the heap. */
    private static final int HEAP_PER_PAGE = 128 << 10;

    private static final short UNKNOWN = 0;
    private static final short NOBODY = -1;
    private static final short BASE = 1;

    private final MessageStore store;
    private final Cache<Key, Page> pages = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(Runtime.getRuntime().maxMemory() / HEAP_PER_PAGE)
            .build();

    private record Key(String base, QueueName queue, long firstOffset) {}

    private static final class Page {
        final Ownership owners;
        final short[] codes = new short[PAGE_SIZE];

        Page(Ownership owners) {
            this.owners = owners;
        }
    }

    OwnerIndex(MessageStore store) {
        this.store = store;
    }

    /** Visits the offsets that a group owns. Returns the one for which the visitor returned false, or else {@code to}. */
    long scan(Ownership owners, GroupQueue queue, long from, long to, LongPredicate visitor) throws IOException {
        short own = codeOf(owners, queue.group());
        for (long first = from - from % PAGE_SIZE; first < to; first += PAGE_SIZE) {
            Key key = new Key(owners.base(), queue.name(), first);
            Page page = pages.getIfPresent(key);
            if (page == null || !page.owners.equals(owners)) {
                page = new Page(owners);
                pages.put(key, page);
            }
            int end = (int) Math.min(PAGE_SIZE, to - first);
            boolean isLoaded = false;
            for (int at = (int) Math.max(0, from - first); at < end; at++) {
                if (page.codes[at] == UNKNOWN && !isLoaded) {
                    load(key, page, at, end);
                    isLoaded = true;
                }
                if (page.codes[at] == own && !visitor.test(first + at)) {
                    return first + at;
                }
            }
        }
        return to;
    }

    private void load(Key key, Page page, int from, int to) throws IOException {
        RecordScan.run(store, key.queue, key.firstOffset + from, key.firstOffset + to, record -> {
            page.codes[(int) (record.queueOffset() - key.firstOffset)] =
                    codeOf(page.owners, page.owners.ownerOf(LaneMessage.of(record)));
            return true;
        });
    }

    private static short codeOf(Ownership owners, @Nullable String group) {
        if (owners.base().equals(group)) {
            return BASE;
        }
        for (int i = 0; i < owners.periods().size(); i++) {
            if (owners.periods().get(i).lane().equals(group)) {
                return (short) (BASE + 1 + i);
            }
        }
        return NOBODY;
    }
}

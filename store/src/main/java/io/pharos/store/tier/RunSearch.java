package io.pharos.store.tier;

import io.pharos.store.queue.Cutoff;
import io.pharos.store.queue.QueueKey;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds a run of one queue among the packs that may have it. A queue's offsets rise from pack to pack, but any pack may lack it.
 * A search reads the index of each pack at most once.
 */
final class RunSearch {
    private static final int PREFETCHED_INDEXES = 8;

    private final PackReader reader;
    private final QueueKey queue;
    private final List<Pack> packs;

    /** A run, with its pack and all runs of its queue in that pack. */
    record Hit(Pack pack, List<QueueSlice> runs, QueueSlice run) {
        int lastBlock() {
            return runs.getLast().block();
        }

        long end() {
            return runs.getLast().end();
        }
    }

    RunSearch(PackReader reader, List<Pack> all, QueueKey queue, ObjectCatalog.Extent extent) {
        this(reader, queue, extent.packsOf(all));
    }

    private RunSearch(PackReader reader, QueueKey queue, List<Pack> packs) {
        this.reader = reader;
        this.queue = queue;
        this.packs = packs;
    }

    /** A search that ends where the packs become too young for an expired record. */
    RunSearch before(Cutoff cutoff) {
        return new RunSearch(
                reader,
                queue,
                packs.subList(0, firstOf(packs, pack -> !cutoff.covers(pack.from() + 1, pack.firstMillis()))));
    }

    /** The index of the first pack whose window ends after a log offset. */
    static int firstEndingAfter(List<Pack> packs, long logOffset) {
        return firstOf(packs, pack -> pack.to() > logOffset);
    }

    private static int firstOf(List<Pack> packs, Predicate<Pack> reached) {
        int low = 0;
        int high = packs.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (reached.test(packs.get(middle))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** The first run that ends after a queue offset, searching forward from the window with a log offset. */
    @Nullable
    Hit scanFrom(long logOffset, long offset) throws IOException {
        for (int i = firstEndingAfter(packs, logOffset); i < packs.size(); i++) {
            Hit hit = first(i, runsOf(i), run -> run.end() > offset);
            if (hit != null) {
                return hit;
            }
        }
        return null;
    }

    /** The first run that ends after a queue offset. */
    @Nullable
    Hit byOffset(long offset) throws IOException {
        return bisect(pack -> true, run -> run.end() > offset);
    }

    /** The first run that ends after a queue offset, and has a message from a time on. */
    @Nullable
    Hit byTime(long offset, long millis) throws IOException {
        return bisect(pack -> pack.lastMillis() >= millis, run -> run.end() > offset && run.lastMillis() >= millis);
    }

    private @Nullable Hit bisect(Predicate<Pack> candidate, Predicate<QueueSlice> reached) throws IOException {
        Hit best = null;
        int low = 0;
        int high = packs.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            int probe = middle - 1;
            List<QueueSlice> runs = List.of();
            while (runs.isEmpty() && ++probe < high) {
                runs = candidate.test(packs.get(probe)) ? runsOf(probe) : List.of();
            }
            Hit hit = first(probe, runs, reached);
            if (hit == null && !runs.isEmpty()) {
                low = probe + 1;
            } else {
                best = hit == null ? best : hit;
                high = middle;
            }
        }
        return best;
    }

    /** After a pack without the queue, the following ones are needed too. */
    private List<QueueSlice> runsOf(int index) throws IOException {
        List<QueueSlice> runs = reader.runs(packs.get(index), queue);
        if (runs.isEmpty() && packs.get(index).mayHold(queue.topic())) {
            for (Pack next : packs.subList(index + 1, Math.min(packs.size(), index + 1 + PREFETCHED_INDEXES))) {
                if (next.mayHold(queue.topic())) {
                    reader.prefetchIndex(next);
                }
            }
        }
        return runs;
    }

    /** The offset after the queue's last message; 0 if no pack has it. */
    long end() throws IOException {
        for (int i = packs.size() - 1; i >= 0; i--) {
            List<QueueSlice> runs = reader.runs(packs.get(i), queue);
            if (!runs.isEmpty()) {
                return runs.getLast().end();
            }
        }
        return 0;
    }

    private @Nullable Hit first(int index, List<QueueSlice> runs, Predicate<QueueSlice> reached) {
        for (QueueSlice run : runs) {
            if (reached.test(run)) {
                return new Hit(packs.get(index), runs, run);
            }
        }
        return null;
    }
}

package io.pharos.broker.consume.lite;

import io.pharos.broker.consume.pop.Attempts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one lite topic would deliver now.
 *
 * @param lease the group's unacknowledged messages in it
 * @param candidates in the order of their offsets
 * @param blocked the messages of the last delivery after its first unacknowledged one, for which that delivery must not count
 * @param exhausted whether the only candidate has used up its retries, and becomes a dead letter
 */
record Offer(
        int id,
        LiteChange.Key key,
        int generation,
        long cursor,
        @Nullable LiteLease lease,
        List<Candidate> candidates,
        List<LiteLease.Slot> blocked,
        int maxRetries,
        boolean exhausted) {
    /** {@code entry} is null if retention has deleted the message. If it is a new one, so are all before it. */
    record Candidate(long offset, int retries, @Nullable IndexEntry entry) {}

    /**
     * Looks up the next messages of a name that nobody else holds. The caller holds the state's lock.
     *
     * @param repeats whether the pop repeats the attempt that has leased the name
     */
    static Offer of(Parent parent, String group, int id, int max, int maxRetries, boolean repeats) throws IOException {
        NameTable names = parent.names;
        GroupCursors cursors = parent.view(group);
        LiteLease lease = cursors.lease(id);
        List<Candidate> candidates = new ArrayList<>();
        boolean exhausted = false;
        List<LiteLease.Slot> slots = lease == null ? List.of() : lease.slots();
        for (LiteLease.Slot slot : slots) {
            int retries = LiteChange.Deliver.retries(slot, repeats || !candidates.isEmpty());
            if (exhausted || candidates.size() == max || (retries > maxRetries && !candidates.isEmpty())) {
                break;
            }
            IndexEntry entry = parent.index().ceiling(names.tail(id), slot.offset());
            candidates.add(new Candidate(
                    slot.offset(), retries, entry != null && entry.offset() == slot.offset() ? entry : null));
            exhausted = retries > maxRetries;
        }
        long cursor = cursors.cursor(id);
        long to = Math.min(names.end(id), cursor + max - candidates.size());
        if (!exhausted
                && to > cursor
                && (lease == null || candidates.size() == lease.slots().size())) {
            List<IndexEntry> entries = parent.index().range(names.tail(id), cursor, to);
            entries.forEach(entry -> candidates.add(new Candidate(entry.offset(), 0, entry)));
            if (entries.isEmpty()) {
                candidates.add(new Candidate(names.end(id) - 1, 0, null));
            }
        }
        return new Offer(
                id,
                new LiteChange.Key(group, parent.topic, names.name(id)),
                names.generation(id),
                cursor,
                lease,
                candidates,
                slots.stream()
                        .skip(1)
                        .filter(slot -> !repeats && slot.visibleAt() != 0 && !slot.suspended())
                        .toList(),
                maxRetries,
                exhausted);
    }

    /** How many of its candidates the group may get, without overtaking messages that another broker group has. */
    int countInOrder(Parent parent, NameOrder order) throws IOException {
        if (!order.hasMoved(key.topic(), key.name())) {
            return candidates.size();
        }
        IndexEntry last = cursor == 0 ? null : parent.index().ceiling(parent.names.tail(id), cursor - 1);
        long passed = last == null || last.offset() >= cursor ? 0 : versionOf(last, order);
        for (int index = 0; index < candidates.size(); index++) {
            IndexEntry entry = candidates.get(index).entry;
            long version = entry == null ? 0 : versionOf(entry, order);
            if (version > passed && !order.hasFinishedBefore(key.group(), key.topic(), key.name(), version)) {
                return index;
            }
            passed = Math.max(passed, version);
        }
        return candidates.size();
    }

    private long versionOf(IndexEntry entry, NameOrder order) {
        return order.versionOf(key.topic(), key.name(), entry.queueId(), entry.queueOffset());
    }

    /** Names one of its messages. */
    Attempts.Key keyOf(long offset) {
        return Attempts.Key.ofLite(key.group(), key.topic(), key.name(), offset);
    }

    /** The same exhausted offer, but its message gets its last attempt again. */
    Offer spared() {
        Candidate first = candidates.get(0);
        List<LiteLease.Slot> uncounted = new ArrayList<>(blocked);
        uncounted.add(Objects.requireNonNull(lease).slots().get(0));
        return new Offer(
                id,
                key,
                generation,
                cursor,
                lease,
                List.of(new Candidate(first.offset, first.retries - 1, first.entry)),
                uncounted,
                maxRetries,
                false);
    }
}

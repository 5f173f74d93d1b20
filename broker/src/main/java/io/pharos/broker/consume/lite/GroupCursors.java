package io.pharos.broker.consume.lite;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One group's progress and subscriptions in the lite topics of a parent, by the ids of its {@link NameTable}. Not thread-safe. */
final class GroupCursors {
    final Subscribers subscribers = new Subscribers();

    /** Each cursor plus one, so that 0 stands for a name that the group has never read. */
    private final PagedLongs cursors;

    private final Map<Integer, LiteLease> leases;
    private int leased;

    GroupCursors() {
        this(new PagedLongs(), new HashMap<>());
    }

    private GroupCursors(PagedLongs cursors, Map<Integer, LiteLease> leases) {
        this.cursors = cursors;
        this.leases = leases;
    }

    /** A copy of the cursors and leases, without subscribers. */
    GroupCursors frozen() {
        return new GroupCursors(cursors.copy(), new HashMap<>(leases));
    }

    boolean hasCursor(int id) {
        return cursors.get(id) > 0;
    }

    /** The offset of the first message that was never delivered. */
    long cursor(int id) {
        return Math.max(0, cursors.get(id) - 1);
    }

    /** The offset of the first message that is not acknowledged. */
    long committed(int id) {
        LiteLease lease = lease(id);
        return lease == null ? cursor(id) : lease.slots().get(0).offset();
    }

    /** The messages before an end that are not acknowledged. */
    long lag(int id, long end) {
        LiteLease lease = lease(id);
        return end - cursor(id) + (lease == null ? 0 : lease.slots().size());
    }

    /** The same without the messages before {@code first}, which are deleted. */
    long lag(int id, long first, long end) {
        if (first <= committed(id)) {
            return lag(id, end);
        }
        LiteLease lease = lease(id);
        long held = lease == null
                ? 0
                : lease.slots().stream().filter(slot -> slot.offset() >= first).count();
        return end - Math.max(first, cursor(id)) + held;
    }

    @Nullable
    LiteLease lease(int id) {
        return leases.get(id);
    }

    Map<Integer, LiteLease> leases() {
        return Collections.unmodifiableMap(leases);
    }

    /** Unacknowledged messages. */
    int leased() {
        return leased;
    }

    void set(int id, long cursor, @Nullable LiteLease lease) {
        cursors.set(id, cursor + 1);
        LiteLease old = lease == null ? leases.remove(id) : leases.put(id, lease);
        leased += (lease == null ? 0 : lease.slots().size())
                - (old == null ? 0 : old.slots().size());
    }

    void forget(int id) {
        set(id, -1, null);
    }

    /** Whether a delivery may take memory for good, or beyond the one delivery that a group can always have. */
    boolean needsMemoryFor(int id) {
        return lease(id) == null && (leased > 0 || !cursors.hasPage(id));
    }

    long cursorBytes() {
        return cursors.bytes();
    }
}

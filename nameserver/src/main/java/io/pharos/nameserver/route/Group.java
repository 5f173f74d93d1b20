package io.pharos.nameserver.route;

import io.pharos.protocol.route.BrokerData;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A published broker group: its members and their shared properties. Deeply immutable. */
public final class Group {
    private static final long MASTER = 0;
    private static final long MEMBER_BYTES = 2_000;
    private static final long FILTER_BYTES = 60;

    private final BrokerData data;
    private final List<RouteMember> members;
    private final boolean fenced;
    private final boolean suspect;
    private final boolean hasFilterServers;

    /**
     * Creates a group. The zone and the acting master flag come from the member with the smallest id. A member without
     * a role counts only if no member has a role.
     *
     * @param members in any order, ids and addresses unique
     * @param fenced whether an operator stopped writes to it
     * @param suspect whether its master is unresponsive
     */
    Group(String cluster, String name, List<RouteMember> members, boolean fenced, boolean suspect) {
        List<RouteMember> sorted = new ArrayList<>(members);
        sorted.sort(Comparator.comparingLong(RouteMember::id));
        this.members = List.copyOf(sorted);
        SortedMap<Long, String> addresses = new TreeMap<>();
        for (RouteMember member : sorted) {
            addresses.put(member.id(), member.address());
        }
        RouteMember leading = leading(this.members);
        this.data = new BrokerData(
                cluster,
                name,
                addresses,
                leading == null ? null : leading.zone(),
                leading != null && leading.enableActingMaster());
        this.fenced = fenced;
        this.suspect = suspect;
        this.hasFilterServers =
                members.stream().anyMatch(member -> !member.filterServers().isEmpty());
    }

    /** The estimated heap usage of its members and their state, in bytes. */
    long bytes() {
        long bytes = 0;
        for (RouteMember member : members) {
            bytes += MEMBER_BYTES;
            for (String filter : member.filterServers()) {
                bytes += FILTER_BYTES + filter.length();
            }
        }
        return bytes;
    }

    public String cluster() {
        return data.cluster();
    }

    public String name() {
        return data.brokerName();
    }

    /** Members by ascending id. */
    public List<RouteMember> members() {
        return members;
    }

    /** The group as it appears in responses. */
    public BrokerData data() {
        return data;
    }

    /** Whether an operator stopped writes to it. */
    public boolean fenced() {
        return fenced;
    }

    /** Whether its master is unresponsive. */
    public boolean suspect() {
        return suspect;
    }

    /** Whether none of its members has registered since the start. */
    public boolean restored() {
        return members.stream().allMatch(RouteMember::restored);
    }

    boolean hasMaster() {
        return withId(MASTER) != null;
    }

    /** Whether writes are disabled because a slave acts as the master. */
    boolean readOnlyWithoutMaster() {
        return data.enableActingMaster() && !hasMaster();
    }

    @Nullable
    RouteMember withId(long id) {
        for (RouteMember member : members) {
            if (member.id() == id) {
                return member;
            }
        }
        return null;
    }

    /** The member with the smallest id; ids below 0, which stand for "no role yet", don't count. */
    @Nullable
    RouteMember first() {
        RouteMember leading = leading(members);
        return leading == null || leading.id() < MASTER ? null : leading;
    }

    private static @Nullable RouteMember leading(List<RouteMember> sorted) {
        for (RouteMember member : sorted) {
            if (member.id() >= MASTER) {
                return member;
            }
        }
        return sorted.isEmpty() ? null : sorted.get(0);
    }

    /** Whether the smallest id is this one. */
    boolean isFirst(long id) {
        RouteMember first = first();
        return first != null && first.id() == id;
    }

    boolean hasFilterServers() {
        return hasFilterServers;
    }

    Group withFence(boolean value) {
        return new Group(cluster(), name(), members, value, suspect);
    }

    Group withSuspicion(boolean value) {
        return new Group(cluster(), name(), members, fenced, value);
    }

    Group withoutMember(String address) {
        List<RouteMember> rest = new ArrayList<>(members);
        rest.removeIf(member -> member.address().equals(address));
        RouteMember master = withId(MASTER);
        return new Group(
                cluster(),
                name(),
                rest,
                fenced,
                suspect && master != null && !master.address().equals(address));
    }

    boolean sameAs(Group other) {
        return data.equals(other.data)
                && members.equals(other.members)
                && fenced == other.fenced
                && suspect == other.suspect;
    }
}

package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The name servers' times that later stamps exceed, so that no clock decides between changes that two groups have recorded apart. */
record Stamps(Roster members) {
    private static final Logger LOG = LoggerFactory.getLogger(Stamps.class);

    /** A time for a stamp: the masters' next one, or a later one if a name server knows of a change that they lack. */
    long after(long nextMillis) {
        return ChangeTag.after(nextMillis, read(NoteKeys.STAMPS));
    }

    private LongStream read(String namespace) {
        AdminClient client = members.client();
        Set<String> servers = members.isKept() ? members.views().keySet() : Set.of();
        return client
                .gather(servers, address -> new KvAdmin(client).table(address, namespace))
                .value()
                .values()
                .stream()
                .flatMap(table -> table.values().stream())
                .flatMapToLong(value -> NoteKeys.millisOf(value).stream());
    }

    /** Records a change that a member has missed. */
    void noteChange(String member, long millis) {
        try {
            new GroupNotes(members, member).put(NoteKeys.STAMPS, NoteKeys.LATEST, millis, Integer.MAX_VALUE);
        } catch (AdminException failure) {
            // A team may create topics without any right on the name servers, and its change is made anyway.
            LOG.debug("stamp not noted reason=[{}]", failure.getMessage());
        }
    }

    /** Ends the changes that only one group has. The others know some of them only from their notes. */
    void noteRemoval(String name) {
        List<String> others = members.groups().keySet().stream()
                .filter(other -> members.isMember(other) && !other.equals(name))
                .toList();
        if (others.isEmpty()) {
            return;
        }
        long millis = ChangeTag.after(
                ClusterCatalog.nextMillis(members),
                others.stream().flatMapToLong(other -> read(NoteKeys.changed(other))));
        try {
            new GroupNotes(members, name).put(NoteKeys.STAMPS, NoteKeys.removal(name), millis, Integer.MAX_VALUE);
        } catch (AdminException failure) {
            members.client()
                    .warn("if " + name + " returns, the other groups may get changes that only it has, because "
                            + failure.getMessage());
        }
    }
}

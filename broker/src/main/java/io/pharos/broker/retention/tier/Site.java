package io.pharos.broker.retention.tier;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.frame.Quoted;
import io.pharos.store.object.NoSuchObjectException;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.tier.ObjectCatalog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a master runs. A copy of a data directory has the id and the name of the {@link Owner}, so only its site tells it from the
 * original. A master that follows another shares a name server with it, or has its directory on the same host.
 *
 * @param directory the host and the path of the store
 * @param nameServers as configured; empty if the broker discovers them, which allows no verdict
 */
public record Site(String directory, List<String> nameServers) {
    /** The object with the last master's site: the store's id, and then one of its {@link #names} on each line. */
    static final String KEY = "site";

    /** Throws if the store has last been the master at an unrelated site. */
    void check(ObjectStore objects, ObjectCatalog.@Nullable Identity store) throws IOException {
        List<String> last = read(objects);
        if (store == null
                || nameServers.isEmpty()
                || last.size() < 2
                || !last.get(0).equals(store.id())) {
            return;
        }
        if (Collections.disjoint(last, names())) {
            throw new IOException(objects.url() + " belongs to a copy of this store at " + Quoted.bounded(last.get(1))
                    + ", which has other name servers, so nothing is uploaded or deleted. If this broker is the copy, leave it so."
                    + " Otherwise stop that broker, and delete the object " + KEY);
        }
    }

    /** Only for the owner of the prefix. */
    void record(ObjectStore objects, ObjectCatalog.Identity store) throws IOException {
        List<String> lines = new ArrayList<>(List.of(store.id()));
        lines.addAll(names());
        if (!nameServers.isEmpty() && !lines.equals(read(objects))) {
            objects.put(KEY, (String.join("\n", lines) + "\n").getBytes(UTF_8));
        }
    }

    private static List<String> read(ObjectStore objects) throws IOException {
        try {
            return new String(objects.get(KEY), UTF_8).lines().toList();
        } catch (NoSuchObjectException none) {
            return List.of();
        }
    }

    /** The directory comes first. Replicas may spell a name server differently, so its IP addresses count too. */
    private List<String> names() {
        Set<String> addresses = new TreeSet<>(nameServers);
        nameServers.forEach(address -> addresses.addAll(resolve(address)));
        List<String> names = new ArrayList<>(List.of(directory));
        names.addAll(addresses);
        return names;
    }

    private static List<String> resolve(String address) {
        int colon = address.lastIndexOf(':');
        try {
            return Stream.of(InetAddress.getAllByName(address.substring(0, Math.max(0, colon))))
                    .map(host -> host.getHostAddress() + ":" + address.substring(colon + 1))
                    .toList();
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }
}

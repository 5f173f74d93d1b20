package io.pharos.broker.core.table;

import io.pharos.broker.core.memory.CreationRequests;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.Owners;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.registration.RouteUsage;
import io.pharos.protocol.route.Names;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the topic or group table by the heap, and gives each creator a share. A snapshot encodes the whole table, so a long name
 * counts as several entries. Creators are known only for the entries that this process has created.
 */
public final class TableQuota {
    public static final TableQuota UNLIMITED = new TableQuota(Long.MAX_VALUE);

    /** The limit on any heap, apart from the reserve. */
    public static final int MAX_ENTRIES = 250_000;

    private static final int CHARS_PER_ENTRY = 64;
    private static final String UNKNOWN = "unknown, before this master's start";

    private final long maxEntries;
    private final MemoryAccount memory;
    private final Map<String, String> creators = new ConcurrentHashMap<>();
    private final OwnerCounts byCreator = new OwnerCounts();
    private volatile @Nullable TableLimit limit;
    private volatile @Nullable TableLimit routeLimit;
    private volatile RouteSpace routes = RouteSpace.UNKNOWN;
    private volatile LongSupplier totalWeight = () -> 0;

    public TableQuota(long maxEntries) {
        this(maxEntries, MemoryAccount.unlimited());
    }

    /** The account's unit is one entry. */
    public TableQuota(long maxEntries, MemoryAccount memory) {
        this.maxEntries = maxEntries;
        this.memory = memory;
    }

    /** Sets the sources of the table's size, and of the sum of {@link #weight} over it. */
    public void countBy(IntSupplier size, LongSupplier weight) {
        memory.countBy(weight);
        totalWeight = weight;
        if (maxEntries < Long.MAX_VALUE) {
            limit = memory.report(new TableLimit(
                    new TableLimit.Description(
                            memory.name(),
                            memory.name(),
                            "delete unused ones, limit each user with 'pharos quota set', or raise PHAROS_HEAP"),
                    () -> Math.min(maxEntries, MAX_ENTRIES + weight.getAsLong() - size.getAsInt()),
                    weight,
                    "creator",
                    owners()));
        }
    }

    private Owners owners() {
        return Owners.of(
                () -> Stream.concat(byCreator.names().stream(), Stream.of(UNKNOWN))
                        .toList(),
                creator -> creator.equals(UNKNOWN)
                        ? totalWeight.getAsLong()
                                - byCreator.names().stream()
                                        .mapToLong(byCreator::usedBy)
                                        .sum()
                        : byCreator.usedBy(creator));
    }

    /** Gives each creator of topics a share of the name servers too, which do not know the creators. */
    public void share(RouteSpace space) {
        routes = space;
        routeLimit = memory.report(new TableLimit(
                new TableLimit.Description(
                        "routes",
                        "topics in a name server's routes",
                        "delete unused topics, limit each user with 'pharos quota set', or raise PHAROS_HEAP of the name servers"),
                () -> space.usage().capacity(),
                () -> space.usage().used(),
                "creator",
                owners()));
    }

    /** The broker's own topics, such as those for dead letters, work without a route. */
    private void requireRoutes(String what, String creator, long more) {
        TableLimit shares = routeLimit;
        RouteUsage usage = routes.usage();
        if (shares != null
                && usage.isKnown()
                && !creator.equals(CreationRequests.BROKER)
                && !shares.hasRoomFor(creator, more)
                // The name server may have been lost meanwhile.
                && routes.usage().isKnown()) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    what + " not created: the routes of a name server hold the equivalent of " + usage.used()
                            + " topics and its heap allows " + usage.capacity() + ", and " + shares.holding(creator)
                            + " on this broker; " + shares.remedy());
        }
    }

    /** How many entries a name counts as. */
    public static long weight(String name) {
        return 1L + (name.length() - 1) / CHARS_PER_ENTRY;
    }

    /**
     * Writes a change, unless it lets a creator exceed its share. A table that was loaded with more entries can still change and
     * shrink. The caller must allow only one change at a time.
     *
     * @param what is being changed
     * @param things what the table holds, in the plural
     * @param weight the sum of {@link #weight} over the table
     * @throws RequestFailed 1 with the limit and the remedy
     */
    public void change(
            String what, String things, int size, long weight, Collection<String> added, TableFile.Writing writing) {
        TableLimit shares = limit;
        if (shares == null) {
            TableFile.change(what, things, size, size + added.size(), writing);
            return;
        }
        Map<String, String> requested = new HashMap<>();
        added.forEach(name -> requested.put(name, memory.creatorOf(name)));
        long more = added.stream().mapToLong(TableQuota::weight).sum();
        boolean fits = weight + more <= maxEntries && size + added.size() <= MAX_ENTRIES;
        for (String creator : Set.copyOf(requested.values())) {
            if (!fits && !shares.hasRoomFor(creator, more)) {
                throw new RequestFailed(
                        ResponseCode.SYSTEM_ERROR,
                        what + " not created: this broker has " + size + " " + things + " and its heap allows "
                                + maxEntries + " (a name counts once for each " + CHARS_PER_ENTRY
                                + " characters; at most " + MAX_ENTRIES + " on any heap), and "
                                + shares.holding(creator)
                                + "; delete unused ones, or raise PHAROS_HEAP of the broker and its name servers");
            }
            // A group that exists must be able to retry.
            if (!added.stream().allMatch(name -> name.startsWith(Names.RETRY))) {
                requireRoutes(what, creator, more);
            }
            memory.require(
                    more,
                    shares.usedBy(creator),
                    ResponseCode.SYSTEM_ERROR,
                    what + " not created for creator[" + Quoted.bounded(creator) + "]");
        }
        // The shares have decided on the size.
        TableFile.change(what, things, size, size, writing);
        requested.forEach((name, creator) -> {
            deleted(name);
            creators.put(name, creator);
            byCreator.add(creator, weight(name));
        });
    }

    /** Returns an entry to its creator's share. */
    public void deleted(String name) {
        String creator = creators.remove(name);
        if (creator != null) {
            byCreator.add(creator, -weight(name));
        }
    }
}

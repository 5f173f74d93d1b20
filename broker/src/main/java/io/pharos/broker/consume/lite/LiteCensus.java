package io.pharos.broker.consume.lite;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Adds up the lite topics of one parent. Runs on the loop. */
final class LiteCensus {
    /** A search of the index may wait for the disk, and delays pops. */
    private static final int MAX_SEARCHES = 1_000;

    private final LiteState state;
    private final Parent parent;

    private final Set<String> wildcards;
    private final ListLiteTopics request;
    private final Largest<ListLiteTopics.Name> listed;
    private final Map<String, long[]> lags = new TreeMap<>();
    private final Set<String> unbound = new HashSet<>();
    private long unread;
    private int searches;

    private LiteCensus(LiteContext context, ListLiteTopics request) {
        this.request = request;
        state = context.state();
        parent = context.state().view(request.topic());

        wildcards = new HashSet<>(LiteExpiry.wildcardsOf(context, request.topic()));
        context.rules().groupsOf(request.topic()).keySet().forEach(group -> lags.put(group, new long[1]));
        listed = new Largest<>(
                request.limit(),
                Comparator.comparingLong(ListLiteTopics.Name::unconsumed)
                        .thenComparing(ListLiteTopics.Name::name, Comparator.reverseOrder()));
    }

    /** Thread-safe. */
    static CompletableFuture<ListLiteTopics.Listing> take(LiteContext context, ListLiteTopics request) {
        LiteCensus census = new LiteCensus(context, request);
        return CompletableFuture.runAsync(() -> census.addUnbound(context), context.loop())
                .thenCompose(done -> NameScan.run(context, census.parent, census::add))
                .thenApplyAsync(
                        done -> {
                            synchronized (context.state()) {
                                return census.result();
                            }
                        },
                        context.loop());
    }

    /** A group keeps its cursors when its binding changes, and is owed the messages after them until it forgets the parent. */
    private void addUnbound(LiteContext context) {
        List<String> readers;
        synchronized (context.state()) {
            readers = List.copyOf(parent.groups.keySet());
        }
        for (String group : readers) {
            GroupConfig config = context.rules().findUnbound(group, parent.topic);
            if (config != null) {
                unbound.add(group);
                lags.put(group, new long[1]);
                if (config.attributes().containsKey(LiteGroup.WILDCARD)) {
                    wildcards.add(group);
                }
            }
        }
    }

    private void add(int id) {
        long end = parent.names.end(id);
        long slowest = -1;
        for (Map.Entry<String, long[]> total : lags.entrySet()) {
            GroupCursors group = parent.groups.get(total.getKey());
            if (wildcards.contains(total.getKey()) || (group != null && parent.reads(group, id))) {
                long lag = group == null
                        ? end - firstStored(id, 0)
                        : group.lag(id, firstStored(id, group.committed(id)), end);
                total.getValue()[0] += lag;
                slowest = Math.max(slowest, lag);
            }
        }
        long unconsumed = slowest < 0 ? end - firstStored(id, 0) : slowest;
        unread += slowest < 0 ? unconsumed : 0;
        String name = request.limit() == 0 ? null : parent.names.name(id);
        if (name != null && name.startsWith(request.prefix())) {
            int subscribers = 0;
            for (GroupCursors group : parent.groups.values()) {
                subscribers += group.subscribers.clientsOf(name).size();
            }
            listed.add(new ListLiteTopics.Name(name, end, unconsumed, subscribers, parent.names.lastMillis(id)));
        }
    }

    /** Skips the messages of a name that retention or a purge has deleted. In doubt, a message counts as stored. */
    private long firstStored(int id, long from) {
        LiteIndex index = parent.index();
        long end = parent.names.end(id);
        if (parent.names.tail(id) < index.first()) {
            return end;
        }
        // A search would create the files of a deleted parent again.
        if (index.first() == 0
                || from >= end - 1
                || searches == MAX_SEARCHES
                || !parent.equals(state.parents().get(parent.topic))) {
            return from;
        }
        searches++;
        try {
            IndexEntry first = index.ceiling(parent.names.tail(id), from);
            return first == null ? end : first.offset();
        } catch (IOException unreadable) {
            return from;
        }
    }

    private ListLiteTopics.Listing result() {
        List<ListLiteTopics.Group> totals = new ArrayList<>();
        lags.forEach((name, lag) -> {
            GroupCursors group = parent.view(name);
            totals.add(new ListLiteTopics.Group(
                    name, lag[0], group.leased(), group.subscribers.clients().size(), group.subscribers.size()));
        });
        List<ListLiteTopics.Group> left = totals.stream()
                .filter(group -> unbound.contains(group.group()) && group.lag() > 0)
                .toList();
        totals.removeIf(group -> unbound.contains(group.group()));
        LiteIndex index = parent.index;
        long indexed = index == null ? 0 : index.end() - index.first();
        return new ListLiteTopics.Listing(parent.names.size(), unread, indexed, totals, listed.toList(), left);
    }
}

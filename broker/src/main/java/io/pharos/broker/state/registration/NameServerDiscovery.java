package io.pharos.broker.state.registration;

import io.pharos.base.Scheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Finds the name servers that share a DNS name. Lookup results are processed on the scheduler's thread. */
final class NameServerDiscovery {
    private final List<String> names;
    private final NameLookup lookup;
    private final Scheduler scheduler;
    private final Consumer<Set<String>> found;

    /** The latest lookup result, by name. */
    private final Map<String, Set<String>> latest = new HashMap<>();

    /**
     * The union of the last two results, by name, because a name server that is missing once may return at once. Names
     * without any result yet are absent.
     */
    private final Map<String, Set<String>> wanted = new HashMap<>();

    /**
     * Does not look anything up yet.
     *
     * @param names each as {@code host:port}
     * @param found receives the addresses of all name servers after each lookup
     */
    NameServerDiscovery(Collection<String> names, NameLookup lookup, Scheduler scheduler, Consumer<Set<String>> found) {
        this.names = List.copyOf(names);
        this.lookup = lookup;
        this.scheduler = scheduler;
        this.found = found;
    }

    /** Looks up all names. Each result is applied when it arrives, so a lookup that hangs delays no other. */
    void refresh() {
        for (String name : names) {
            CompletionStage<Void> unused = resolve(name)
                    .thenAccept(addresses -> scheduler.schedule(Duration.ZERO, () -> update(name, addresses)));
        }
    }

    /** Returns the addresses of a name; none if the lookup fails. */
    private CompletionStage<Set<String>> resolve(String name) {
        int colon = name.lastIndexOf(':');
        return lookup.addressesOf(name.substring(0, colon))
                .handle((hosts, unknown) -> hosts == null
                        ? Set.<String>of()
                        : hosts.stream()
                                .map(host -> host + name.substring(colon))
                                .collect(Collectors.toUnmodifiableSet()));
    }

    private void update(String name, Set<String> now) {
        if (now.isEmpty()) {
            // A name that has never resolved is used as it is, so that its name server is reported as missing.
            wanted.putIfAbsent(name, Set.of(name));
        } else {
            Set<String> both = new TreeSet<>(now);
            both.addAll(latest.getOrDefault(name, Set.of()));
            latest.put(name, now);
            wanted.put(name, both);
        }
        Set<String> all = new LinkedHashSet<>();
        names.forEach(each -> all.addAll(wanted.getOrDefault(each, Set.of())));
        found.accept(all);
    }
}

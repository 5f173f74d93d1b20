package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.base.Clock;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Expiring, exclusive permits. A caller first stores its own entry on a majority of the name servers, then reads a
 * majority, and withdraws if it finds another holder's. Two majorities overlap, so of two concurrent callers at least one
 * sees the other. No leader is involved, and entries survive restarts.
 *
 * <p>The permit of a server that did not respond lasts the whole two minutes.
 *
 * <p>A value has the expiry in epoch milliseconds, the holder's run, its address and its group, separated by spaces.
 */
final class Permits {
    static final String NAMESPACE = "PHAROS_PERMITS";

    private final SharedTable table;
    private final Clock clock;

    /**
     * One entry.
     *
     * @param run identifies the holder's process at the time; {@link Runs#UNKNOWN} if nothing does
     */
    record Permit(String key, String scope, String holder, String run, long expiresMillis) {
        private String encode() {
            return String.join(" ", Long.toString(expiresMillis), run, holder, scope);
        }

        static @Nullable Permit decode(String key, String value) {
            String[] fields = value.split(" ", 4);
            return fields.length < 4 || !fields[0].matches("\\d{1,18}")
                    ? null
                    : new Permit(key, fields[3], fields[2], fields[1], Long.parseLong(fields[0]));
        }
    }

    Permits(AdminClient client, List<String> nameServers) {
        table = new SharedTable(client, nameServers, NAMESPACE);
        clock = client.clock();
    }

    /**
     * Tries to get the permit of a scope.
     *
     * @param used whether another holder has finished with its permit
     * @return the new permit, or the one of another holder that prevents it
     */
    Permit acquire(String scope, String holder, String run, Duration lifetime, Predicate<Permit> used) {
        // Reading first keeps a waiting caller from disturbing the holder's renewals.
        Permit other = rival(scope, holder, used);
        if (other != null) {
            return other;
        }
        Permit own =
                new Permit(UUID.randomUUID().toString(), scope, holder, run, clock.wallMillis() + lifetime.toMillis());
        boolean granted = false;
        try {
            table.put(own.key(), own.encode());
            other = rival(scope, holder, used);
            granted = other == null;
            return other == null ? own : other;
        } finally {
            if (!granted) {
                release(own);
            }
        }
    }

    void release(Permit permit) {
        table.delete(permit.key());
    }

    /** Releases the permits of a holder, whoever acquired them. */
    void releaseAll(String scope, String holder) {
        live(scope).stream().filter(permit -> permit.holder().equals(holder)).forEach(this::release);
    }

    /** The unexpired permits of a scope. */
    List<Permit> live(String scope) {
        return all().stream()
                .filter(permit -> permit.scope().equals(scope) && !isExpired(permit))
                .toList();
    }

    private @Nullable Permit rival(String scope, String holder, Predicate<Permit> used) {
        for (Permit permit : all()) {
            if (isExpired(permit)) {
                release(permit);
            } else if (permit.scope().equals(scope) && !Addresses.same(permit.holder(), holder)) {
                if (!used.test(permit)) {
                    return permit;
                }
                release(permit);
            }
        }
        return null;
    }

    private boolean isExpired(Permit permit) {
        return permit.expiresMillis() <= clock.wallMillis();
    }

    private List<Permit> all() {
        return table.read().stream()
                .flatMap(entries -> entries.entrySet().stream())
                .flatMap(entry -> Stream.ofNullable(Permit.decode(entry.getKey(), entry.getValue())))
                .distinct()
                .toList();
    }
}

package io.pharos.client.route;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which name server to try next. A round tries each once. One that responds but does not support watches is the fallback
 * if the round finds no better one. Not thread-safe.
 */
final class NameServers {
    private final List<String> addresses;
    private final Set<String> tried = new HashSet<>();
    private final Set<String> unreachable = new HashSet<>();
    private int index;
    private @Nullable String unwatchable;

    NameServers(List<String> addresses, int first) {
        this.addresses = addresses;
        this.index = first;
    }

    /** The name server to try. */
    String current() {
        return addresses.get(index);
    }

    /** The current name server supports watches. After its failure, a new round begins with the others. */
    void succeeded() {
        unreachable.remove(current());
        nextRound();
    }

    /** Makes another one the current one. */
    void moveTo(String address) {
        index = addresses.indexOf(address);
        nextRound();
    }

    /** The name server is unreachable. Returns whether this is its first failure since it last responded. */
    boolean failed(String address) {
        leave(address);
        return unreachable.add(address);
    }

    /** The name server responds, but does not support watches. */
    void cannotBeWatched(String address) {
        unreachable.remove(address);
        if (unwatchable == null) {
            unwatchable = address;
        }
        leave(address);
    }

    boolean roundIsOver() {
        return tried.containsAll(addresses);
    }

    /** A name server that responds but does not support watches; null when this round found none. */
    @Nullable
    String unwatchable() {
        return unwatchable;
    }

    void nextRound() {
        tried.clear();
        unwatchable = null;
    }

    private void leave(String address) {
        tried.add(address);
        int next = (index + 1) % addresses.size();
        while (tried.contains(addresses.get(next)) && next != index) {
            next = (next + 1) % addresses.size();
        }
        index = next == index ? (index + 1) % addresses.size() : next;
    }
}

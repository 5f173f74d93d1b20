package io.pharos.client.producer;

import io.pharos.client.internal.Futures;
import io.pharos.client.message.Message;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps later messages of an ordering key from overtaking a commit that the broker has not confirmed. Nothing waits for a
 * transaction that is still running, because that could be the waiting thread's own. Thread-safe.
 */
final class CommitOrder {
    private static final CompletableFuture<Void> NOTHING = CompletableFuture.completedFuture(null);

    /** For each key, completes when all turns have been released. */
    private final Map<Key, CompletableFuture<Void>> turns = new ConcurrentHashMap<>();

    /** The same, for the turns whose local transaction has ended. */
    private final Map<Key, CompletableFuture<Void>> ended = new ConcurrentHashMap<>();

    record Key(String topic, String orderingKey) {
        /** Null for a message without an ordering key. */
        static @Nullable Key of(Message message) {
            return message.orderingKey()
                    .map(key -> new Key(message.topic(), key))
                    .orElse(null);
        }
    }

    /** One transaction's position among those of its key. */
    final class Turn {
        /** Completes when the earlier turns have been released. */
        final CompletableFuture<Void> reached;

        /** The holder completes it to release the turn. */
        final CompletableFuture<Void> released = new CompletableFuture<>();

        private final Key key;

        private Turn(Key key) {
            this.key = key;
            reached = append(turns, key, released);
        }

        /** From now on, ordinary sends of the key wait for this turn too. */
        void holdSends() {
            var unused = append(ended, key, released);
        }
    }

    Turn takeTurn(Key key) {
        return new Turn(key);
    }

    /** Completes when an ordinary send of the message would overtake no transaction. */
    CompletableFuture<Void> before(Message message) {
        Key key = ended.isEmpty() ? null : Key.of(message);
        return key == null ? NOTHING : ended.getOrDefault(key, NOTHING);
    }

    /** Completes when the transactions that have ended so far have released their turns. */
    CompletableFuture<Void> drained() {
        return Futures.all(List.copyOf(ended.values()));
    }

    /** Returns the future for what was in the line before. */
    private static CompletableFuture<Void> append(
            Map<Key, CompletableFuture<Void>> lines, Key key, CompletableFuture<Void> released) {
        CompletableFuture<Void> last = new CompletableFuture<>();
        CompletableFuture<Void> previous = lines.put(key, last);
        CompletableFuture<Void> earlier = previous == null ? NOTHING : previous;
        var unused = CompletableFuture.allOf(earlier, released).thenRun(() -> {
            lines.remove(key, last);
            last.complete(null);
        });
        return earlier;
    }
}

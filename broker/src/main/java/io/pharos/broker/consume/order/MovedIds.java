package io.pharos.broker.consume.order;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.broker.send.dedup.EarlierSends;
import io.pharos.protocol.internal.order.FindEarlierSends;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Lets deduplication follow a key: for one window after a move, the other masters of the topic are asked for each new id. Thread-safe. */
final class MovedIds implements EarlierSends {
    /** A command records a move before it changes the routes, which producers then follow late. */
    private static final Duration MARGIN = Duration.ofMinutes(2);

    /** A master that hangs must not delay every send. */
    private static final Duration AVOID_TIME = Duration.ofSeconds(10);

    private static final int MAX_AVOIDED = 1_000;

    private final CutTable table;
    private final SlotPeers peers;
    private final Clock clock;
    private final Cache<String, Boolean> avoided;

    MovedIds(CutTable table, SlotPeers peers, Clock clock) {
        this.table = table;
        this.peers = peers;
        this.clock = clock;
        avoided = Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(clock::monotonicNanos)
                .expireAfterWrite(AVOID_TIME)
                .maximumSize(MAX_AVOIDED)
                .build();
    }

    @Override
    public boolean mayExist(String topic, long windowMillis) {
        List<Cut> cuts = table.of(topic);
        int last = cuts.size() - 1;
        while (last >= 0 && cuts.get(last).move().kind() == SlotMove.Kind.RECORD) {
            last--;
        }
        SlotMove move = (last < 0 ? Cut.NONE : cuts.get(last)).move();
        boolean isCreation =
                move.from().version() == 0 && move.to().unified() && !move.to().isFixed();
        // A version is the time of its move.
        return move.to().version() > 0
                && !isCreation
                && clock.wallMillis() - move.to().version() < windowMillis + MARGIN.toMillis();
    }

    @Override
    public CompletableFuture<List<MessageRecord>> find(FindEarlierSends request, Runnable onSilence) {
        return peers.ask(
                        peers.cluster().cachedRoute(request.topic()),
                        (route, name, master) -> findAt(master, request, onSilence))
                .thenApply(
                        found -> found.values().stream().flatMap(List::stream).toList());
    }

    private CompletableFuture<List<MessageRecord>> findAt(String master, FindEarlierSends request, Runnable onSilence) {
        if (avoided.getIfPresent(master) != null) {
            onSilence.run();
            return CompletableFuture.completedFuture(List.of());
        }
        return peers.call(master, request).thenApply(Records::of).whenComplete((records, failure) -> {
            if (failure != null) {
                onSilence.run();
                if (failure.getCause() instanceof TimeoutException) {
                    avoided.put(master, true);
                }
            }
        });
    }
}

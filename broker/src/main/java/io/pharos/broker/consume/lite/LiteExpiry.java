package io.pharos.broker.consume.lite;

import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes what is no longer needed. Each replica discards the index entries of messages that its retention has deleted. A
 * master also removes the names that have expired or have no message left. Runs on the loop, in short steps.
 */
final class LiteExpiry {
    private static final Logger LOG = LoggerFactory.getLogger(LiteExpiry.class);
    private static final int STEP = 4_096;

    private final LiteContext context;
    private final BooleanSupplier isMaster;
    private final Runnable onDiscard;
    private long masterSinceMillis;
    private boolean running;

    /** {@code onDiscard} runs when the state has changed without a record. */
    LiteExpiry(LiteContext context, BooleanSupplier isMaster, Runnable onDiscard) {
        this.context = context;
        this.isMaster = isMaster;
        this.onDiscard = onDiscard;
    }

    /** After an outage, consumers get time to return before a name expires. */
    void becameMaster() {
        masterSinceMillis = context.clock().wallMillis();
    }

    /** Starts a pass over all parents, unless one is in progress. */
    void run() {
        if (running) {
            return;
        }
        running = true;
        CompletableFuture<Void> pass = CompletableFuture.completedFuture(null);
        for (Parent parent : context.state().parents().values()) {
            if (parent.index != null) {
                pass = pass.thenComposeAsync(
                                earlier -> discard(parent)
                                        .thenCompose(done -> expire(parent, wildcardsOf(context, parent.topic), 0)),
                                context.loop())
                        .exceptionally(failure -> failed(parent, failure));
            }
        }
        CompletableFuture<Void> unused = pass.thenRunAsync(() -> running = false, context.loop());
    }

    private @Nullable Void failed(Parent parent, Throwable failure) {
        if (!(failure.getCause() instanceof RejectedExecutionException)
                && context.setup().logLimiter().allows()) {
            LOG.warn("expiry of lite topics failed, retrying topic=[{}] reason=[{}]", parent.topic, failure.toString());
        }
        return null;
    }

    static Set<String> wildcardsOf(LiteContext context, String topic) {
        return context.rules().groupsOf(topic).entrySet().stream()
                .filter(group -> group.getValue().wildcard())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private boolean isCurrent(Parent parent) {
        return parent.equals(context.state().parents().get(parent.topic));
    }

    private CompletableFuture<Void> discard(Parent parent) {
        try {
            return discardStep(parent)
                    ? CompletableFuture.completedFuture(parent).thenComposeAsync(this::discard, context.loop())
                    : CompletableFuture.completedFuture(null);
        } catch (IOException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /** Returns whether more entries may be obsolete. */
    private boolean discardStep(Parent parent) throws IOException {
        LiteIndex index = parent.index();
        long first;
        List<IndexEntry> entries;
        synchronized (context.state()) {
            first = index.first();
            if (!isCurrent(parent)) {
                return false;
            }
            index.tryFlush();
            try {
                entries = first == index.end() ? List.of() : index.read(first, STEP);
            } catch (LiteIndex.CorruptEntryException corrupt) {
                context.setup().meters().skipped().accept(parent.topic, 1);
                if (context.setup().logLimiter().allows()) {
                    LOG.error(
                            "lite topic index entry skipped, its message remains only in the parent reason=[{}]",
                            corrupt.getMessage());
                }
                index.discardBefore(first + 1);
                return true;
            } finally {
                index.files().close();
            }
        }
        Map<Integer, Long> minOffsets = new HashMap<>();
        int deleted = 0;
        for (IndexEntry entry : entries) {
            Long min = minOffsets.get(entry.queueId());
            if (min == null) {
                min = context.source().minOffset(parent.topic, entry.queueId());
                minOffsets.put(entry.queueId(), min);
            }
            if (entry.queueOffset() >= min) {
                break;
            }
            deleted++;
        }
        if (deleted > 0) {
            synchronized (context.state()) {
                index.discardBefore(first + deleted);
            }
            onDiscard.run();
        }
        return deleted > 0 && deleted == entries.size();
    }

    private CompletableFuture<Void> expire(Parent parent, Set<String> wildcards, int from) {
        long now = context.source().expiryMillis(context.clock().wallMillis());
        long cutoff = cutoffMillis(parent.topic, now);
        Map<LiteChange.Expire, Long> expired = new LinkedHashMap<>();
        synchronized (context.state()) {
            NameTable names = parent.names;
            if (!isMaster.getAsBoolean() || !isCurrent(parent) || from >= names.idLimit()) {
                return CompletableFuture.completedFuture(null);
            }
            for (int id = from; id < from + STEP; id++) {
                if (names.has(id)
                        && (names.lastMillis(id) < cutoff
                                || names.tail(id) < parent.index().first())
                        && !isHeld(parent, id, now)) {
                    expired.put(
                            new LiteChange.Expire(parent.topic, names.name(id), names.end(id)),
                            parent.unconsumed(id, wildcards));
                }
            }
        }
        CompletableFuture<?>[] changes = expired.entrySet().stream()
                .map(name -> context.log()
                        .add(name.getKey())
                        .thenAccept(applied -> report(name.getKey(), name.getValue(), applied)))
                .toArray(CompletableFuture<?>[]::new);
        context.log().flush();
        return CompletableFuture.allOf(changes)
                .thenComposeAsync(done -> expire(parent, wildcards, from + STEP), context.loop());
    }

    /** A name expires if its last message is older. The table's times are rounded down by up to a second. */
    private long cutoffMillis(String topic, long now) {
        TopicConfig config = context.rules().topic(topic);
        int minutes = config == null ? 0 : LiteTopics.expirationMinutes(config);
        long minLifetime = context.rules().limits().minLifetimeMillis();
        return minutes < 0 || now - masterSinceMillis < minLifetime
                ? Long.MIN_VALUE
                : now - 1_000 - Math.max(minLifetime, TimeUnit.MINUTES.toMillis(minutes));
    }

    private static boolean isHeld(Parent parent, int id, long now) {
        return parent.groups.values().stream()
                .map(group -> group.lease(id))
                .anyMatch(lease -> lease != null && lease.visibleAt() > now);
    }

    private void report(LiteChange.Expire name, long unconsumed, boolean applied) {
        if (!applied) {
            return;
        }
        context.setup().meters().expired().accept(name.topic(), 1);
        if (unconsumed > 0) {
            context.setup().meters().expiredUnconsumed().accept(name.topic(), unconsumed);
            if (context.setup().logLimiter().allows()) {
                LOG.warn(
                        "lite topic expired with unconsumed messages topic=[{}] name=[{}] count=[{}]",
                        name.topic(),
                        name.name(),
                        unconsumed);
            }
        }
    }
}

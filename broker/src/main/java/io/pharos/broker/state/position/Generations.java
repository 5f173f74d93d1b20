package io.pharos.broker.state.position;

import io.pharos.base.Clock;
import io.pharos.broker.state.position.ConnectionCursors.Cursor;
import io.pharos.broker.state.position.QueueCaller.Client;
import io.pharos.protocol.internal.pull.ContinuedPull;
import io.pharos.remoting.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the generation of a caller's offset, and from it, how far that offset is valid. Thread-safe.
 *
 * <p>Pharos's client sends the generation. For other clients, it is the one in which this broker last served the connection or
 * the client. Without such a record, the caller may have missed every break that is still in doubt.
 */
public final class Generations {
    private static final Evidence NO_DOUBT = new Evidence(List.of(), Long.MAX_VALUE, true);

    private final History history = new History();
    private final ClientGenerations clients = new ClientGenerations();
    private final ConnectionCursors cursors = new ConnectionCursors();
    private final QueueEnds ends;
    private final Clock clock;
    private final Consumer<String> log;

    /**
     * What is known about a caller's offsets in a queue.
     *
     * @param missed the breaks since the caller's generation
     * @param received the highest offset that it has received in the current generation
     * @param isCurrent whether it has pulled in the current generation, so that a jump is a seek
     */
    public record Evidence(List<Break> missed, long received, boolean isCurrent) {}

    /** {@code log} receives the {@link HistoryFormat} lines that the other replicas need. */
    public Generations(QueueEnds ends, Clock clock, Consumer<String> log) {
        this.ends = ends;
        this.clock = clock;
        this.log = log;
    }

    public History history() {
        return history;
    }

    /** What is known about a caller that presents an offset. Never blocks. */
    public Evidence evidence(QueueCaller caller, long offset) {
        String sent = caller.generation();
        if (caller.kind() == QueueCaller.Kind.TOOL || ContinuedPull.DELIBERATE.equals(sent)) {
            return NO_DOUBT;
        }
        List<Break> breaks = history.of(caller.topic());
        String current = History.generation(breaks);
        if (sent != null) {
            return sent.equals(current) ? NO_DOUBT : since(sent, breaks, caller.kind());
        }
        List<Break> doubted = doubted(breaks, caller.kind());
        if (doubted.isEmpty() || cursors.isChecked(caller.connection().id(), current)) {
            return NO_DOUBT;
        }
        // After it was moved back, a broadcasting consumer of 4.9 may forget its offset, and look up the queue's end.
        long lookedUp = Math.max(
                abandoned(caller, current) == null ? lookedUp(caller, "", current) : 0,
                lookedUp(caller, caller.group(), current));
        Cursor cursor = cursors.find(caller.connection().id(), key(caller));
        if (cursor != null && cursor.generation().equals(current)) {
            return new Evidence(List.of(), Math.max(lookedUp, cursor.validTo()), true);
        }
        doubted.retainAll(after(cursor != null ? cursor.generation() : recorded(caller), breaks));
        AbandonedEnds deleted = history.endsAtDeletion(caller.topic());
        if (deleted != null && !deleted.covers(caller.queueId(), offset)) {
            doubted.removeIf(event -> event.cause() == Break.Cause.DELETION);
        }
        return doubted.isEmpty() ? NO_DOUBT : new Evidence(doubted, lookedUp, false);
    }

    /**
     * What is known about a caller whose offset is after its queue's end. A library has that from another history, so a break
     * has lost messages, even if it seemed harmless or is no longer in doubt. Only applications and tools choose such an offset.
     */
    public Evidence evidenceAfterEnd(QueueCaller caller, long offset) {
        List<Break> breaks = history.of(caller.topic());
        if (caller.client() == Client.PHAROS
                || caller.client() == Client.APPLICATION
                || caller.kind() == QueueCaller.Kind.TOOL) {
            return evidence(caller, offset);
        }
        long now = clock.wallMillis();
        String current = History.generation(breaks);
        return new Evidence(
                breaks.stream()
                        .filter(event ->
                                event.isRecent(now) || event.generation().equals(current))
                        .toList(),
                0,
                false);
    }

    /**
     * Starts a new generation of a deleted topic.
     *
     * @param queues the number of its queues if they can still be read, and otherwise -1
     */
    public void deleted(String topic, long logOffset, int queues, IntToLongFunction endOf) {
        long now = clock.wallMillis();
        // A consumer may still have a higher offset from before an earlier break.
        AbandonedEnds earlier = AbandonedEnds.NONE;
        for (Break event : doubted(history.of(topic), QueueCaller.Kind.POLL)) {
            earlier = event.cause() == Break.Cause.DELETION ? history.endsAtDeletion(topic) : null;
        }
        history.deleted(topic, logOffset, now);
        if (earlier != null && queues >= 0) {
            String generation = history.generation(topic);
            AbandonedEnds reached = earlier.with(queues, endOf);
            history.setEnds(generation, reached);
            log.accept(HistoryFormat.line(generation, reached));
        }
    }

    /** The highest offset that a caller has received in the current generation, even if it is no longer doubted. */
    public long received(QueueCaller caller) {
        Cursor cursor = cursors.find(caller.connection().id(), key(caller));
        return cursor != null && cursor.generation().equals(history.generation(caller.topic()))
                ? cursor.validTo()
                : evidence(caller, 0).received();
    }

    private long lookedUp(QueueCaller caller, String group, String generation) {
        Cursor cursor = cursors.find(caller.connection().id(), lookupKey(group, caller.topic(), caller.queueId()));
        return cursor != null && cursor.generation().equals(generation) ? cursor.validTo() : 0;
    }

    /** If a broadcasting caller was moved back, the offset that its file may still have; 0 if it was told to replace that. */
    private @Nullable Long abandoned(QueueCaller caller, String generation) {
        Cursor cursor = caller.kind() == QueueCaller.Kind.BROADCAST
                ? cursors.find(caller.connection().id(), abandonedKey(caller))
                : null;
        return cursor != null && cursor.generation().equals(generation) ? cursor.validTo() : null;
    }

    /** Records that a pull at an offset is redirected. An application that returns with an offset of its own is then served. */
    public void redirected(QueueCaller caller, String generation, long offset, Redirect redirect) {
        lookedUp(caller.connection(), caller.group(), caller.topic(), caller.queueId(), generation, redirect.offset());
        if (caller.client() == Client.APPLICATION) {
            served(caller, generation, redirect.offset());
            cursors.remove(caller.connection().id(), targetKey(caller));
            cursors.raise(
                    caller.connection(),
                    targetKey(caller),
                    new Cursor(generation, redirect.offset(), clock.wallMillis()));
        }
        if (caller.kind() == QueueCaller.Kind.BROADCAST
                && caller.client() != Client.PHAROS
                && redirect.crossesBreak()) {
            boolean lowersFile = redirect.dropsBuffer() && caller.client() == Client.LIBRARY;
            cursors.raise(
                    caller.connection(),
                    abandonedKey(caller),
                    new Cursor(generation, lowersFile ? 0 : offset, clock.wallMillis()));
        }
    }

    /** Where an application's previous pull was redirected to, if it was. Returned only once. */
    public OptionalLong takeRedirect(QueueCaller caller) {
        Cursor target = caller.client() == Client.APPLICATION
                ? cursors.remove(caller.connection().id(), targetKey(caller))
                : null;
        return target == null ? OptionalLong.empty() : OptionalLong.of(target.validTo());
    }

    /**
     * An unknown generation is that of an abandoned history or an older build, which may have ended at any recent break, or that of
     * another store. A broadcasting consumer would repeat its whole queue for that, so there it takes a recorded change of store.
     */
    private Evidence since(String generation, List<Break> breaks, QueueCaller.Kind kind) {
        long now = clock.wallMillis();
        boolean isKnown = history.contains(generation);
        List<Break> missed = after(generation, breaks).stream()
                .filter(event -> switch (event.cause()) {
                    case DELETION -> true;
                    case OTHER_STORE -> !isKnown;
                    case RESTART, LOSS -> isKnown || event.isRecent(now);
                    case NEW_STORE -> isKnown || kind != QueueCaller.Kind.BROADCAST || event.isRecent(now);
                })
                .toList();
        return missed.isEmpty() ? NO_DOUBT : new Evidence(missed, 0, false);
    }

    private List<Break> doubted(List<Break> breaks, QueueCaller.Kind kind) {
        long now = clock.wallMillis();
        List<Break> doubted = new ArrayList<>();
        for (int i = 0; i < breaks.size(); i++) {
            if (breaks.get(i).doubts(kind, i == breaks.size() - 1, now)) {
                doubted.add(breaks.get(i));
            }
        }
        return doubted;
    }

    /** All breaks, if none of them starts the generation. */
    private static List<Break> after(@Nullable String generation, List<Break> breaks) {
        int from = breaks.size();
        while (from > 0 && !breaks.get(from - 1).generation().equals(generation)) {
            from--;
        }
        return breaks.subList(from, breaks.size());
    }

    private @Nullable String recorded(QueueCaller caller) {
        String clientId = caller.clientId();
        return clientId == null ? null : clients.find(Hashes.of(key(caller), clientId, ""));
    }

    /** The offset up to which the caller's offsets are valid. Reads the queue only for an offset that it has not received. */
    public long validTo(QueueCaller caller, Evidence evidence, long offset) {
        if (evidence.received == 0
                && evidence.missed.stream().anyMatch(event -> event.cause() == Break.Cause.OTHER_STORE)) {
            return PositionRules.NOTHING_VALID;
        }
        return mayBlock(evidence, offset)
                ? Math.max(evidence.received, intactTo(caller.topic(), caller.queueId(), evidence.missed))
                : evidence.received;
    }

    /** Whether {@link #validTo} reads the queue. */
    public static boolean mayBlock(Evidence evidence, long offset) {
        return offset > evidence.received && !evidence.missed.isEmpty();
    }

    /** The offset up to which a queue is the same as before these breaks. May block. */
    public long intactTo(String topic, int queueId, List<Break> breaks) {
        if (breaks.isEmpty()) {
            return Long.MAX_VALUE;
        } else if (breaks.get(0).cause() == Break.Cause.DELETION) {
            return 0;
        }
        return ends.endBefore(
                topic,
                queueId,
                breaks.stream().mapToLong(Break::logOffset).min().orElseThrow());
    }

    /** Records that a caller's pull is served in a generation, and that its offsets up to {@code validTo} are valid. */
    public void served(QueueCaller caller, String generation, long validTo) {
        if (caller.kind() == QueueCaller.Kind.TOOL || !isInDoubt(caller.topic(), caller.kind())) {
            return;
        }
        raise(caller.connection(), key(caller), generation, validTo);
        String clientId = caller.clientId();
        if (clientId == null || caller.generation() != null) {
            return;
        }
        if (caller.kind() != QueueCaller.Kind.BROADCAST || hasPassedItsFile(caller, clientId, generation, validTo)) {
            record(Hashes.of(key(caller), clientId, ""), generation);
        }
    }

    /**
     * Until a moved broadcasting consumer has passed the offset in its file, it would restart there. That offset is recorded,
     * because the consumer does not present it again when it reconnects.
     */
    private boolean hasPassedItsFile(QueueCaller caller, String clientId, String generation, long validTo) {
        long key = Hashes.of(abandonedKey(caller), clientId, "");
        String recorded = clients.find(key);
        Long abandoned = abandoned(caller, generation);
        long inFile = Math.max(recorded == null ? 0 : Long.parseLong(recorded), abandoned == null ? 0 : abandoned);
        boolean hasPassed = validTo >= inFile;
        if (recorded != null || !hasPassed) {
            record(key, Long.toString(hasPassed ? 0 : inFile));
        }
        return hasPassed;
    }

    private void record(long key, String value) {
        if (!value.equals(clients.find(key))) {
            var entry = new ClientGenerations.Entry(key, value, clock.wallMillis());
            clients.put(entry);
            log.accept(HistoryFormat.line(entry));
        }
    }

    /** See {@link Positions#delivered}. */
    public void delivered(long connectionId, String group, String topic, int queueId, long next) {
        if (!cursors.isEmpty()) {
            cursors.advance(connectionId, key(group, topic, queueId), next);
        }
    }

    /** See {@link Positions#lookedUp}. */
    public void lookedUp(
            Connection connection, String group, String topic, int queueId, String generation, long offset) {
        // A broadcasting consumer's lookups name no group.
        if (offset > 0 && isInDoubt(topic, group.isEmpty() ? QueueCaller.Kind.BROADCAST : QueueCaller.Kind.PUSH)) {
            raise(connection, lookupKey(group, topic, queueId), generation, offset);
        }
    }

    private void raise(Connection connection, long key, String generation, long offset) {
        if (!cursors.isChecked(connection.id(), generation)) {
            cursors.raise(connection, key, new Cursor(generation, offset, clock.wallMillis()));
        }
    }

    /** A polling consumer counts as a push consumer, because the kind is not known before the heartbeat. */
    private boolean isInDoubt(String topic, QueueCaller.Kind kind) {
        return !doubted(history.of(topic), kind == QueueCaller.Kind.POLL ? QueueCaller.Kind.PUSH : kind)
                .isEmpty();
    }

    private static long key(QueueCaller caller) {
        return key(caller.group(), caller.topic(), caller.queueId());
    }

    private static long key(String group, String topic, int queueId) {
        return Hashes.of(queueId, group, topic);
    }

    private static long abandonedKey(QueueCaller caller) {
        return Hashes.of(key(caller), "", "");
    }

    private static long targetKey(QueueCaller caller) {
        return Hashes.of(key(caller), "target", "");
    }

    private static long lookupKey(String group, String topic, int queueId) {
        return key(group, topic, ~queueId);
    }

    /** Frees what is no longer needed. */
    public void expire() {
        long now = clock.wallMillis();
        clients.expire(now);
        cursors.expire(now);
    }

    /** The replicated state, as {@link HistoryFormat} lines. */
    public List<String> lines() {
        return Stream.concat(
                        history.entries().stream().flatMap(HistoryFormat::lines),
                        clients.entries().stream().map(HistoryFormat::line))
                .toList();
    }

    /** Adds the state in lines. */
    public void apply(List<String> lines) {
        lines.forEach(line -> HistoryFormat.read(line, history, clients));
    }

    /** Replaces the replicated state. */
    public void replace(List<String> lines) {
        history.clear();
        clients.clear();
        apply(lines);
    }
}

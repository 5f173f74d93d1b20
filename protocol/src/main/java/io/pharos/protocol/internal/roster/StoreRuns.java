package io.pharos.protocol.internal.roster;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The history of a store directory, by which a name server tells the store from a copy or a snapshot of it. Each start adds a run,
 * and a run makes progress while the log grows. The store's file and its registrations have the same text.
 *
 * @param runs the latest ones, oldest first; empty if they are unknown
 * @param floor runs up to this progress are too old to be listed, or were undone by a restore
 * @param ownName the broker name under which the store had accepted messages before it listed its runs; empty for none
 */
public record StoreRuns(List<Run> runs, long floor, State state, String ownName) {
    public static final StoreRuns NONE = ofOwnName("");

    /** The field of the response to a registration with the progress of a run that the accepted store lacks. */
    public static final String UNDONE_FIELD = "pharosUndoneProgress";

    private static final int MAX_RUNS = 32;

    /** The names are stored. */
    public enum State {
        ORDINARY,
        /** A name server has refused the store as a copy. */
        REFUSED,
        /** After that, an operator has deleted {@link StoreId#COPY_FILE}, so that the store takes its original's place. */
        CHOSEN
    }

    /** {@code progress} counts on from that of the run before. */
    public record Run(String id, long progress) {
        /** Null for malformed text. */
        public static @Nullable Run parse(@Nullable String text) {
            return text != null && text.matches("[0-9a-f]{8}-[0-9]{1,15}")
                    ? new Run(text.substring(0, 8), Long.parseLong(text.substring(9)))
                    : null;
        }

        public String text() {
            return id + "-" + progress;
        }
    }

    /** Before the first run. */
    public static StoreRuns ofOwnName(String name) {
        return new StoreRuns(List.of(), 0, State.ORDINARY, name);
    }

    /** 0 for malformed text. */
    public static long parseProgress(@Nullable String text) {
        return text != null && text.matches("[0-9]{1,15}") ? Long.parseLong(text) : 0;
    }

    /** Returns {@link #NONE} for malformed text, because a store can serve without its history. */
    public static StoreRuns parse(@Nullable String text) {
        String[] lines = String.valueOf(text).split("\n", 5);
        if (lines.length < 5) {
            return NONE;
        }
        List<@Nullable Run> runs = Stream.of(lines[0].split(" ", MAX_RUNS))
                .<@Nullable Run>map(Run::parse)
                .toList();
        State state = Stream.of(State.values())
                .filter(known -> known.name().equals(lines[2]))
                .findAny()
                .orElse(State.ORDINARY);
        return runs.contains(null)
                ? NONE
                : new StoreRuns(
                        runs.stream().map(Objects::requireNonNull).toList(), parseProgress(lines[1]), state, lines[3]);
    }

    public String text() {
        return runs.stream().map(Run::text).collect(Collectors.joining(" ")) + "\n" + floor + "\n" + state + "\n"
                + ownName + "\n";
    }

    public @Nullable Run latest() {
        return runs.isEmpty() ? null : runs.getLast();
    }

    public boolean isChosen() {
        return state == State.CHOSEN;
    }

    /** Whether the store has all that a name server has seen of a run. What is unknown counts as had. */
    public boolean continues(@Nullable Run seen) {
        return seen == null
                || runs.isEmpty()
                || seen.progress <= floor
                || runs.stream().anyMatch(run -> run.id.equals(seen.id) && run.progress >= seen.progress);
    }

    /** After a start. {@code id} has eight random hexadecimal digits. */
    public StoreRuns started(String id, boolean hasCopyFile) {
        StoreRuns next = runs.size() < MAX_RUNS
                ? followedBy(runs, id, floor)
                : followedBy(runs.subList(1, MAX_RUNS), id, Math.max(floor, runs.get(0).progress));
        return state == State.REFUSED && !hasCopyFile ? next.in(State.CHOSEN) : next;
    }

    /** After the log has grown. */
    public StoreRuns advanced() {
        return advancedOver(floor);
    }

    private StoreRuns advancedOver(long nextFloor) {
        Run last = latest();
        return last == null ? this : followedBy(runs.subList(0, runs.size() - 1), last.id, nextFloor);
    }

    private StoreRuns followedBy(List<Run> earlier, String id, long nextFloor) {
        Run last = latest();
        Run next = new Run(id, Math.max(nextFloor, last == null ? 0 : last.progress) + 1);
        return new StoreRuns(Stream.concat(earlier.stream(), Stream.of(next)).toList(), nextFloor, state, ownName);
    }

    public StoreRuns in(State next) {
        return new StoreRuns(runs, floor, next, ownName);
    }

    /**
     * What to store once a name server has accepted the store under a name.
     *
     * @param undone see {@link #UNDONE_FIELD}; a name server that is down may know that run too, and must not refuse the store for it
     */
    public StoreRuns accepted(String name, long undone) {
        StoreRuns next =
                new StoreRuns(runs, floor, isChosen() ? State.ORDINARY : state, ownName.equals(name) ? name : "");
        return undone > floor ? next.advancedOver(undone) : next;
    }
}

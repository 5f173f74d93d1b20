package io.pharos.broker.core.statelog;

import io.pharos.protocol.internal.migration.GetWayBack;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What it means for one kind of state that Apache RocketMQ takes over the store. The preview of {@code pharos go-back}, the report at a
 * stop and the table in the manual come from these declarations. Immutable.
 *
 * @param subject names the state in the manual; components may share one
 * @param effect what Apache RocketMQ does with it, in whole sentences
 * @param handOver runs at a master's stop once the way back is prepared, after that of the later features
 * @param takeOver runs before a master serves a store that Apache RocketMQ had last, and again if that startup fails
 */
public record WayBack(String subject, Fate fate, String effect, List<Check> checks, Task handOver, Task takeOver) {
    private static final int MAX_NAMES = 20;

    /** What Pharos starts with when the store returns from Apache RocketMQ. */
    public enum Fate {
        /** Apache RocketMQ's files have the state. Pharos ignores its own snapshot, and reads them. */
        SHARED,
        /** Nothing. A slave of an Apache RocketMQ master ignores the records too, which are still in the log. */
        ENDS,
        /** Its own snapshot, because Apache RocketMQ cannot change this state. */
        RESUMES
    }

    /** Work that may fail. */
    @FunctionalInterface
    public interface Task {
        void run() throws IOException;
    }

    /** Describes what a master has now, in a phrase for each finding. May block. */
    @FunctionalInterface
    public interface Query {
        List<String> run() throws IOException;
    }

    /** {@code atStop} follows each phrase in the report of a stop. If it is empty, a stop does not run the query. */
    public record Check(GetWayBack.Kind kind, Query query, String atStop) {}

    public static WayBack shared(String subject, String effect) {
        return new WayBack(subject, Fate.SHARED, effect, List.of(), () -> {}, () -> {});
    }

    public static WayBack ends(String subject, String effect) {
        return new WayBack(subject, Fate.ENDS, effect, List.of(), () -> {}, () -> {});
    }

    public static WayBack resumes(String subject, String effect) {
        return new WayBack(subject, Fate.RESUMES, effect, List.of(), () -> {}, () -> {});
    }

    /** Adds a check that the preview and each stop report. */
    public WayBack checking(GetWayBack.Kind kind, Query query, String atStop) {
        List<Check> all = Stream.concat(checks.stream(), Stream.of(new Check(kind, query, atStop)))
                .toList();
        return new WayBack(subject, fate, effect, all, handOver, takeOver);
    }

    /** Adds a check that only the preview reports. */
    public WayBack checking(GetWayBack.Kind kind, Query query) {
        return checking(kind, query, "");
    }

    /** Lets the preview state the effect with the names that it concerns, unless there are none. */
    public WayBack naming(Supplier<? extends Collection<String>> names) {
        return checking(GetWayBack.Kind.DIFFERENCE, () -> phrase(subject + ": ", names.get(), ". " + effect));
    }

    /** Lets the preview state the effect while the state is in use. */
    public WayBack statedIf(BooleanSupplier isInUse) {
        return checking(
                GetWayBack.Kind.DIFFERENCE,
                () -> isInUse.getAsBoolean() ? List.of(subject + ". " + effect) : List.of());
    }

    public WayBack handingOver(Task task) {
        return new WayBack(subject, fate, effect, checks, task, takeOver);
    }

    public WayBack takingOver(Task task) {
        return new WayBack(subject, fate, effect, checks, handOver, task);
    }

    /** The result of a query: the first of some names between two texts, or nothing if there are none. */
    public static List<String> phrase(String before, Collection<String> names, String after) {
        String first = names.stream().sorted().limit(MAX_NAMES).collect(Collectors.joining(", "));
        String more = names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "";
        return names.isEmpty() ? List.of() : List.of(before + first + more + after);
    }

    /** Waits for the records of a handover. A log that confirms none must not keep the broker from stopping. */
    public static void await(List<? extends CompletableFuture<?>> records) {
        CompletableFuture.allOf(records.toArray(CompletableFuture<?>[]::new))
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    }

    /** The names of the selected entries of a table. */
    public static <T> List<String> names(Map<String, T> table, Predicate<T> selected) {
        return table.entrySet().stream()
                .filter(entry -> selected.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}

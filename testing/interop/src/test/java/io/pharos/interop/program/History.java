package io.pharos.interop.program;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * What has happened in one run of a program. Deliveries are reported late and by several processes, so the model is built
 * anew from the events in the order of the machine's monotonic clock. Thread-safe.
 */
final class History {
    private final Program program;
    private final Set<ClientLimit> excused;
    private final List<Event> events = new ArrayList<>();
    private final Set<Coverage.Combination> reached = new HashSet<>();
    private Model model;

    private record Event(long nanos, String text, Consumer<Model> effect) {}

    History(Program program, Set<ClientLimit> excused) {
        this.program = program;
        this.excused = excused;
    }

    Program program() {
        return program;
    }

    /** Adds an event that takes effect now. */
    void add(String text, Consumer<Model> effect) {
        add(System.nanoTime(), text, effect);
    }

    synchronized void add(long nanos, String text, Consumer<Model> effect) {
        events.add(new Event(nanos, text, effect));
        model = null;
    }

    synchronized Model model() {
        if (model == null) {
            events.sort(Comparator.comparingLong(Event::nanos));
            Model replayed = new Model(program.way(), program.from(), excused);
            events.forEach(event -> event.effect().accept(replayed));
            model = replayed;
        }
        return model;
    }

    /** A step is about to run. */
    synchronized void reached(Step step) {
        model().waiting()
                .forEach(waiting ->
                        reached.add(new Coverage.Combination(program.way(), Coverage.kindOf(step), waiting)));
    }

    synchronized Set<Coverage.Combination> reached() {
        return Set.copyOf(reached);
    }

    /** One line for each event, with its seconds since the first. */
    @Override
    public synchronized String toString() {
        return events.stream()
                .sorted(Comparator.comparingLong(Event::nanos))
                .map(event ->
                        "%7.2f %s".formatted((event.nanos() - events.get(0).nanos()) / 1e9, event.text()))
                .collect(Collectors.joining("\n"));
    }
}

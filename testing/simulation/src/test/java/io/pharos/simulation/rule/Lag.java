package io.pharos.simulation.rule;

import io.pharos.simulation.client.Applications;
import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Period;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.history.Subscription;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Tells a broker's hold from the ordinary lag, which a consumer has at Apache RocketMQ too. In doubt, a wait is ordinary. */
final class Lag {
    /** A consumer that keeps up processes a message sooner. */
    private static final double ORDINARY_SECONDS = 3;

    /** Keys that were named wait for the masters' next check, and for the consumer's next commit. */
    private static final double MOVE_SECONDS = 15;

    /** Apache's consumers find a new queue with their next route and their next rebalance. */
    static final double DISCOVERY_SECONDS = 30 + 20 + 10;

    private final History history;
    private final Changes changes;

    Lag(History history, Changes changes) {
        this.history = history;
        this.changes = changes;
    }

    /** Whether a message still waited at a time, although nothing gathered, nothing had failed, and its group kept up. */
    boolean isHeld(Reading reading, Send send, double time) {
        double due = send.end() + (changes.firstNamedKey() < time ? MOVE_SECONDS : ORDINARY_SECONDS);
        return due < time
                && time <= reading.processedAt(send)
                && !reading.group.equals("busy")
                && !reading.fails
                && reading.way != Subscription.Way.HTTP
                && !send.isTransactional()
                && !send.client.equals(Applications.SAMPLE)
                && reading.runsThroughout(send.end(), due)
                && !isInNewQueue(reading, send)
                && caughtUpAt(reading, lastDisturbance(reading, due)) <= send.end()
                && !followsMoveFromNewQueue(reading, send);
    }

    /** Keys that move twice in a short time leave messages in a queue that the consumer has yet to find. */
    private boolean followsMoveFromNewQueue(Reading reading, Send send) {
        return history.sends.stream()
                .filter(other -> other.isAcknowledged() && other.topic.equals(send.topic))
                .filter(other -> other.end() < send.end() && reading.processedAt(other) > send.end())
                .filter(other -> isInNewQueue(reading, other))
                .anyMatch(other -> hadMove(other.end(), send.end()));
    }

    private boolean hadMove(double from, double to) {
        return history.commands.stream().anyMatch(each -> changes.mayMoveKeys(each) && each.overlaps(from, to));
    }

    /** Whether a consumer may not have found a queue yet. A drain takes away those that it knew. */
    private boolean isInNewQueue(Reading reading, Send send) {
        Predicate<Command> isRecent = command -> command.overlaps(send.end() - DISCOVERY_SECONDS, send.end());
        double since = history.commands("undrain " + send.queue().brokerName())
                .filter(isRecent)
                .mapToDouble(Command::start)
                .reduce(0, Math::max);
        return Stream.of("broker add", "undrain", "topic update", "mqadmin updateTopic")
                        .flatMap(history::commands)
                        .anyMatch(isRecent)
                && reading.processed.entrySet().stream()
                        .noneMatch(done -> send.queue().equals(done.getKey().queue())
                                && done.getValue() > since
                                && done.getValue() < send.end());
    }

    /** The end of the last thing that can have left a backlog, of those that began before a time. */
    private double lastDisturbance(Reading reading, double time) {
        return Stream.of(
                        reading.running.stream().mapToDouble(Period::start).filter(start -> start < time),
                        Stream.of(
                                        history.outages.stream(),
                                        reading.memberEvents.stream().skip(1),
                                        history.commands("restart"),
                                        history.commands("broker elect"))
                                .<Period>flatMap(periods -> periods)
                                .filter(period -> period.start() < time)
                                .mapToDouble(period -> period.end() + DISCOVERY_SECONDS),
                        changes.gatherers(0, time).mapToDouble(changes::endOfGathering),
                        DoubleStream.of(reading.start()))
                .flatMapToDouble(ends -> ends)
                .max()
                .orElseThrow();
    }

    /** When a group had worked off the backlog that it had at a time, and what had arrived meanwhile. */
    private double caughtUpAt(Reading reading, double time) {
        double done = reading.processed.entrySet().stream()
                .filter(entry -> entry.getKey().end() < time)
                .mapToDouble(Map.Entry::getValue)
                .reduce(time, Math::max);
        return done < time + 1 ? done : caughtUpAt(reading, done);
    }
}

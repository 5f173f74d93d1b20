package io.pharos.simulation.rule;

import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Reading;
import io.pharos.simulation.history.Send;
import java.util.List;
import java.util.stream.Stream;

/** No acknowledged message is lost or hidden, unless an operator has deleted it, or its only disk has gone back in time. */
public final class LossRule {
    private final History history;

    public LossRule(History history) {
        this.history = history;
    }

    /** Only a group's last pass counts, because a reset ends the earlier one. */
    public Stream<Finding> check() {
        return history.readings.stream()
                .filter(reading -> Double.isInfinite(reading.end()))
                .flatMap(reading -> {
                    List<Send> missing = missing(reading);
                    return missing.stream()
                            .limit(1)
                            .map(first -> Finding.of(
                                    Finding.Kind.LOST,
                                    reading.group,
                                    "%d messages never arrived, first %s",
                                    missing.size(),
                                    first));
                });
    }

    private List<Send> missing(Reading reading) {
        return history.sends.stream()
                .filter(send -> send.topic.equals(reading.topic) && !reading.processed.containsKey(send))
                .filter(this::isOwed)
                .toList();
    }

    boolean isOwed(Send send) {
        return send.isAcknowledged() && !mayBeDeleted(send) && !isRewound(send);
    }

    /** A deletion is over when the topic has been created again. */
    private boolean mayBeDeleted(Send send) {
        return history.commands("topic delete " + send.topic)
                .filter(Command::mayHaveActed)
                .anyMatch(deletion -> history.commands("topic create " + send.topic)
                        .noneMatch(creation -> creation.hasSucceeded()
                                && creation.start() >= deletion.end()
                                && creation.end() < send.start()));
    }

    private boolean isRewound(Send send) {
        return history.rewinds.stream()
                .anyMatch(rewind -> rewind.group().equals(send.queue().brokerName())
                        && send.overlaps(rewind.snapshotTime(), rewind.time()));
    }
}

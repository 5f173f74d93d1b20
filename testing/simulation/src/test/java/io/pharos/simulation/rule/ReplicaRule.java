package io.pharos.simulation.rule;

import io.pharos.simulation.history.History;
import io.pharos.simulation.history.Outage;
import io.pharos.simulation.history.Send;
import java.util.stream.Stream;

/** A broker group that promises to survive the loss of a disk acknowledges no send while only one replica runs. */
public final class ReplicaRule {
    private final History history;
    private final Conditions conditions;

    public ReplicaRule(History history, Conditions conditions) {
        this.history = history;
        this.conditions = conditions;
    }

    /** Of a message with several copies, it is unknown which one was acknowledged. */
    public Stream<Finding> check() {
        return history.sends.stream()
                .filter(send -> send.isAcknowledged() && send.copies.size() <= 1 && hadOneReplica(send))
                .map(send -> Finding.of(Finding.Kind.NOT_REPLICATED, send.program(), "%s", send));
    }

    private boolean hadOneReplica(Send send) {
        String group = send.queue().brokerName();
        long down = conditions.outagesOf(group, send.start(), send.end()).stream()
                .filter(Outage::isTotal)
                .filter(outage -> outage.start() < send.start() && outage.end() > send.end())
                .count();
        return conditions.isElected(group) ? down >= 2 : conditions.needsSlave(group) && down >= 1;
    }
}

package io.pharos.broker.consume.order;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.role.MasterService;
import io.pharos.protocol.internal.order.Gathering;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.QueueOffer;
import io.pharos.protocol.internal.order.RouteUse;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** What this master knows of the queues and the producers of each topic. Thread-safe. */
final class Offers implements MasterService {
    private final FeatureContext context;
    private final OrderedReaders readers;
    private final SendGate gate;
    private final CutTable table;
    private final BooleanSupplier isLevelFree;
    private final BooleanSupplier storeAccepts;
    private final Function<String, Duration> oldestTransaction;
    private volatile long startNanos;

    /** The topics whose producers may have sent to an earlier master, and not yet to this one. */
    private volatile Set<String> inherited = Set.of();

    /** {@code oldestTransaction} gives the age of a topic's oldest open transaction, or zero. */
    Offers(
            FeatureContext context,
            OrderedReaders readers,
            SendGate gate,
            BooleanSupplier isLevelFree,
            BooleanSupplier storeAccepts,
            Function<String, Duration> oldestTransaction) {
        this.context = context;
        this.readers = readers;
        this.gate = gate;
        this.isLevelFree = isLevelFree;
        this.storeAccepts = storeAccepts;
        this.oldestTransaction = oldestTransaction;
        table = readers.queues().table();
    }

    @Override
    public void start() {
        startNanos = context.clock().monotonicNanos();
        inherited = Set.copyOf(readers.topics().all().keySet());
    }

    @Override
    public void stop() {
        inherited = Set.of();
    }

    private Duration routeLifetime() {
        return Duration.ofSeconds(context.config().get().get(BrokerKeys.PERMISSION_GRACE_SECONDS));
    }

    /** How long a step lasts from its start. */
    Duration stepTime(String topic) {
        return table.latest(topic).move().kind() == SlotMove.Kind.TRANSACTIONS
                ? transactionTime(topic)
                : routeLifetime();
    }

    /** The same if it does not wait for routes. A transaction that is younger than the step does not prolong it. */
    Duration transactionTime(String topic) {
        return Collections.min(List.of(routeLifetime(), oldestTransaction.apply(topic)));
    }

    /** Finds the topics with keys that are read in order, and forgets former producers. May read from disk. */
    void refresh() {
        gate.forget(context.clock().monotonicNanos() - routeLifetime().toNanos());
        Set<String> keyed = gate.topicsWithKeys();
        keyed.removeIf(topic -> gate.ordered().contains(topic)
                || table.latest(topic).move().to().isFixed());
        if (!keyed.isEmpty()) {
            keyed.retainAll(readers.demand("", keyed::contains).topics());
            gate.ordered().addAll(keyed);
            keyed.forEach(gate::hurry);
        }
    }

    int openQueues(String topic) {
        TopicConfig config = readers.topics().find(topic);
        return config != null
                        && (config.permission() & context.config().permission().announced() & Permission.WRITE) != 0
                ? Math.max(0, config.writeQueues())
                : 0;
    }

    /** See {@link QueueOffer.Senders}. */
    boolean needsRecord(String topic) {
        Set<GetSlots.Placement> seen = gate.trafficOf(topic).formulas;
        boolean isKnown = !table.of(topic).isEmpty() || seen.contains(GetSlots.Placement.JUMP_HASH);
        return (isKnown && !table.formulasOf(topic).containsAll(seen))
                || (gate.ordered().contains(topic)
                        && !table.latest(topic).move().to().isFixed());
    }

    QueueOffer of(String topic) {
        SendGate.Traffic traffic = gate.trafficOf(topic);
        Set<GetSlots.Placement> formulas = new TreeSet<>(table.formulasOf(topic));
        formulas.addAll(traffic.formulas);
        boolean usesQueuesOnly = traffic.followers.usesQueuesOnly
                || table.of(topic).stream().anyMatch(cut -> cut.move().routeUse() == RouteUse.QUEUES_ONLY);
        return new QueueOffer(
                openQueues(topic),
                traffic.followers.hasSent,
                usesQueuesOnly ? RouteUse.QUEUES_ONLY : RouteUse.ORDER_CONF,
                new QueueOffer.Senders(
                        List.copyOf(formulas),
                        gathering(topic, traffic.followers),
                        traffic.hasTransactions
                                || (!formulas.isEmpty()
                                        && !oldestTransaction.apply(topic).isZero()),
                        gate.ordered().contains(topic),
                        needsRecord(topic),
                        isLevelFree.getAsBoolean(),
                        context.config().get().get(BrokerKeys.GRPC_SERVER_PORT) >= 0,
                        storeAccepts.getAsBoolean()));
    }

    private Gathering gathering(String topic, RouteFollowers followers) {
        TopicConfig config = readers.topics().find(topic);
        String declared = config == null ? null : config.attributes().get(Gathering.ATTRIBUTE);
        if ("always".equals(declared) || "never".equals(declared)) {
            return "always".equals(declared) ? Gathering.ALWAYS : Gathering.NEVER;
        }
        if (followers.areSeveral()) {
            return Gathering.SEVERAL_PROCESSES;
        }
        if (inherited.contains(topic)
                && context.clock().monotonicNanos() - startNanos
                        < routeLifetime().toNanos()) {
            return Gathering.UNKNOWN;
        }
        return followers.areGone() ? Gathering.NO_PROCESS : Gathering.ONE_PROCESS;
    }
}

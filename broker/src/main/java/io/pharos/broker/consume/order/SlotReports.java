package io.pharos.broker.consume.order;

import io.pharos.base.Clock;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.QueueOffer;
import io.pharos.protocol.internal.order.SlotMove;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Describes the slots and waits of topics for tools. Thread-safe; may read from disk. */
record SlotReports(
        OrderedReaders readers, SendGate gate, SlotExchange exchange, NameBarriers names, Offers offers, Clock clock) {
    List<GetSlots.Status> report(GetSlots request) {
        OrderedReaders.Demand demand = readers.demand(request.topic(), gate.topicsWithKeys()::contains);
        String named = request.topic();
        if (named != null) {
            // A tool that prepares a move needs to know the present peers.
            gate.behind().add(named);
        }
        return (named == null
                        ? Stream.of(
                                        demand.topics().stream(),
                                        readers.queues().table().topics().stream(),
                                        readers.topics().all().keySet().stream().filter(readers::deduplicates))
                                .flatMap(topics -> topics)
                                // A move that was under way can be recorded after its topic's deletion.
                                .filter(topic -> readers.topics().find(topic) != null)
                                .distinct()
                        : Stream.of(named))
                .map(topic -> statusOf(topic, demand.topics().contains(topic), demand.groupsOf(topic, named != null)))
                .toList();
    }

    private GetSlots.Status statusOf(String topic, boolean isReadInOrder, GetSlots.Readers groups) {
        SlotMove move = readers.queues().table().latest(topic).move();
        QueueOffer offer = offers.of(topic);
        Set<GetSlots.Placement> producers = new TreeSet<>(gate.trafficOf(topic).formulas);
        if (offer.hasRoutedProducers()) {
            producers.add(GetSlots.Placement.ROUTE);
        }
        return new GetSlots.Status(
                topic,
                move.to(),
                exchange.phaseOf(topic, move.to().version()),
                isReadInOrder,
                groups,
                readers.deduplicates(topic),
                List.copyOf(exchange.respondingPeers(topic)),
                List.copyOf(producers),
                Stream.concat(readers.queues().barriers().waitsIn(topic).stream(), names.waitsIn(topic).stream())
                        .toList(),
                move.from(),
                offer,
                offer.senders().isLevelFree(),
                move.kindAt(clock.wallMillis()));
    }
}

package io.pharos.nameserver;

import io.pharos.nameserver.route.QueueCounts;
import io.pharos.nameserver.route.Routes;
import io.pharos.nameserver.route.WarmCopy;
import java.util.List;

/** Registers the metrics of the route state. Each value is computed when it is scraped. */
final class StateMetrics {
    private StateMetrics() {}

    /** Registers the metrics of the route table. */
    static void routes(NameServerMetrics metrics, Routes routes) {
        metrics.gauges("pharos_brokers", "Brokers in the routes, by state.", List.of("state"), states -> {
            int restored = routes.restoredBrokerCount();
            int suspect = routes.suspectBrokerCount();
            states.call(Math.max(0, routes.brokerCount() - restored - suspect), "registered");
            states.call(suspect, "suspect");
            states.call(restored, "restored");
        });
        metrics.gauges("pharos_broker_groups", "Broker groups in the routes, by state.", List.of("state"), states -> {
            int restored = routes.restoredGroupCount();
            states.call(Math.max(0, routes.groupCount() - restored), "registered");
            states.call(restored, "restored");
        });
        metrics.gauge("pharos_topics", "Topics with a route.", routes::topicCount);
        metrics.gauges("pharos_queues", "Message queues of all topics, as registered.", List.of("kind"), kinds -> {
            QueueCounts queues = routes.queueCounts();
            kinds.call((double) queues.read(), "read");
            kinds.call((double) queues.write(), "write");
        });
        metrics.gauge(
                "pharos_registered_bytes",
                "Bytes of memory that topics and brokers take, about.",
                routes::registeredBytes);
        metrics.gauge("pharos_route_answer_cache_bytes", "Bytes of kept route answers.", routes::keptAnswerBytes);
    }

    /** Registers the metrics of the route snapshot. */
    static void copy(NameServerMetrics metrics, WarmCopy copy) {
        metrics.gauge(
                "pharos_route_copy_age_seconds",
                "Seconds since the copy of the routes on disk was last known to be current.",
                () -> copy.age().toMillis() / 1_000.0);
        metrics.counter(
                "pharos_route_copy_failures_total",
                "Reads and writes of the copy of the routes that failed.",
                copy::failures);
    }
}

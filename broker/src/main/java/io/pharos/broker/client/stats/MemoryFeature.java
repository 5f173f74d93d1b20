package io.pharos.broker.client.stats;

import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.protocol.internal.replication.LimitWarning;
import java.util.List;

/** Shows the use of the memory budget and of the tables' limits. */
public record MemoryFeature(MemoryBudget budget) implements Feature {
    @Override
    public void contribute(Contributions broker) {
        broker.runtimeInfo(() -> LimitWarning.encode(budget.limits().stream()
                .flatMap(limit -> limit.warning().map(problem -> new LimitWarning(problem, limit.remedy())).stream())
                .toList()));
        broker.metrics(metrics -> {
            metrics.server()
                    .gauges(
                            "pharos_limit_used_ratio",
                            "The use of each shared table, as a fraction of its limit.",
                            List.of("limit"),
                            all -> budget.limits().forEach(limit -> all.call(limit.usedRatio(), limit.name())));
            metrics.server()
                    .gauge(
                            "pharos_memory_budget_bytes",
                            "Heap that the broker's tables may fill together.",
                            budget::capacityBytes);
            metrics.server()
                    .gauges(
                            "pharos_memory_used_bytes",
                            "Estimated heap of each table in the memory budget.",
                            List.of("table"),
                            all -> budget.accounts()
                                    .forEach(account -> all.call((double) account.usedBytes(), account.name())));
            metrics.server()
                    .gauges(
                            "pharos_memory_pool_capacity_bytes",
                            "Memory that is reserved for each pool.",
                            List.of("pool"),
                            all -> budget.pools()
                                    .forEach(pool -> all.call((double) pool.capacityBytes(), pool.name())));
            metrics.server()
                    .gauges(
                            "pharos_memory_pool_used_bytes",
                            "Estimated use of each pool.",
                            List.of("pool"),
                            all -> budget.pools().forEach(pool -> all.call((double) pool.usedBytes(), pool.name())));
        });
    }
}

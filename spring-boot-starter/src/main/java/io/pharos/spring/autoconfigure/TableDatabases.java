package io.pharos.spring.autoconfigure;

import io.pharos.client.internal.Futures;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/**
 * Finds the database in which a check sees a transaction's row. A check runs without the sender's thread-local state, such
 * as its tenant, so a routing {@code DataSource} may give it another database than the sender. Each target of Spring's
 * router therefore has a name, which a half message carries. Thread-safe.
 */
final class TableDatabases {
    /** The name of the database that the {@code DataSource} bean gives a thread without any state. */
    static final String DEFAULT = "";

    private static final Logger LOG = LoggerFactory.getLogger(TableDatabases.class);
    private static final Duration SURVEY_WAIT = Duration.ofSeconds(10);

    private final DataSource bean;
    private final String table;
    private final Executor threads;
    private final Map<TableIdentity, String> names = new ConcurrentHashMap<>();

    /** The running or last connection attempt, by name. */
    private final Map<String, CompletableFuture<Void>> probes = new ConcurrentHashMap<>();

    /** The executor's threads must inherit no thread-local values. */
    TableDatabases(DataSource bean, String table, Executor threads) {
        this.bean = bean;
        this.table = table;
        this.threads = threads;
    }

    /** The targets of the router by name; empty if there is none. The application may change them while it runs. */
    Map<String, DataSource> targets() {
        Map<String, DataSource> targets = new HashMap<>();
        AbstractRoutingDataSource router = routerOf(bean);
        if (router != null) {
            router.getResolvedDataSources().forEach((key, target) -> targets.put(String.valueOf(key), target));
        }
        return targets;
    }

    private static @Nullable AbstractRoutingDataSource routerOf(@Nullable DataSource source) {
        if (source instanceof DelegatingDataSource proxy) {
            return routerOf(proxy.getTargetDataSource());
        }
        return source instanceof AbstractRoutingDataSource router ? router : null;
    }

    /** Null if this instance has no database of that name. */
    @Nullable
    DataSource find(String name) {
        return name.equals(DEFAULT) ? bean : targets().get(name);
    }

    /** The name of the database whose table this connection uses; empty if no check could reach it. */
    Optional<String> nameOf(Connection connection) throws SQLException {
        TableIdentity identity = TableIdentity.of(connection, table);
        if (!names.containsKey(identity)) {
            await(CompletableFuture.anyOf(survey().stream()
                    .map(probe -> probe.thenCompose(done -> whenKnown(identity)))
                    .toArray(CompletableFuture<?>[]::new)));
        }
        return Optional.ofNullable(names.get(identity));
    }

    /** Completes at once if the table is known, and otherwise after all probes. */
    private CompletableFuture<Void> whenKnown(TableIdentity identity) {
        return names.containsKey(identity)
                ? CompletableFuture.completedFuture(null)
                : Futures.all(List.copyOf(probes.values()));
    }

    /** Identifies the tables before the first send, which holds a connection and might not get a second one. */
    void prepare() {
        await(Futures.all(survey()));
    }

    private static void await(CompletableFuture<?> event) {
        Futures.join(event.thenRun(() -> {}).completeOnTimeout(null, SURVEY_WAIT.toNanos(), TimeUnit.NANOSECONDS));
    }

    private synchronized List<CompletableFuture<Void>> survey() {
        Map<String, DataSource> all = targets();
        all.put(DEFAULT, bean);
        all.forEach((name, source) -> probes.compute(
                name,
                (same, last) -> last != null && !last.isDone()
                        ? last
                        : CompletableFuture.runAsync(() -> identify(name, source), threads)));
        return List.copyOf(probes.values());
    }

    private void identify(String name, DataSource source) {
        try (Connection connection = source.getConnection()) {
            // A pool for reading may have the URL of the one for writing.
            if (name.equals(DEFAULT) || !connection.isReadOnly()) {
                names.merge(
                        TableIdentity.of(connection, table),
                        name,
                        (one, other) -> Collections.min(List.of(one, other)));
            }
            if (!connection.getAutoCommit()) {
                connection.rollback();
            }
        } catch (SQLException | RuntimeException failure) {
            LOG.debug("transaction table not found database=[{}] reason=[{}]", name, failure.getMessage());
        }
    }
}

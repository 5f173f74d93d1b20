package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.client.CuttingRelay.Cut;
import io.pharos.interop.client.LedgerRun.Instance;
import io.pharos.interop.peer.DatabaseServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** Places the orders of a {@link LedgerRun} while connections are cut, and instances and the database are killed. */
final class LedgerFaults {
    private static final List<String> WAYS = List.of("SEND_FIRST", "INSERT_FIRST", "EVENT", "DECLINED");
    private static final int THREADS_PER_INSTANCE = 3;
    private static final int ORDERS_BETWEEN_KILLS = 40;
    private static final int STATEMENTS_PER_CUT = 60;

    private final LedgerRun run;
    private final Random random;

    LedgerFaults(LedgerRun run, long seed) {
        this.run = run;
        random = new Random(seed);
    }

    private String lastTenant() {
        return run.tenants.get(run.tenants.size() - 1);
    }

    /** Each of these orders commits, and its caller gets an exception. Returns their number. */
    int loseCommitResponses(Instance instance) {
        loseCommitResponse(instance, "SEND_FIRST", "none", Cut.AFTER);
        loseCommitResponse(instance, "EVENT", "key", Cut.AFTER);
        loseCommitResponse(instance, "SOCKET_TIMEOUT", "key", Cut.LATE);
        return 3;
    }

    private void loseCommitResponse(Instance instance, String way, String key, Cut cut) {
        AtomicBoolean hasOrder = new AtomicBoolean();
        AtomicBoolean fired = cutOnce(cut, statement -> {
            hasOrder.compareAndSet(false, statement.contains("orders"));
            return hasOrder.get() && CuttingRelay.isCommit(statement);
        });
        // An order can fail before its commit, for example if a check is faster than a loaded machine.
        await("a cut commit").atMost(LedgerRun.PATIENCE).until(() -> {
            hasOrder.set(false);
            assertThat(run.place(instance, lastTenant(), way, key)).isNotEqualTo(LedgerRun.PLACED);
            return fired.get();
        });
    }

    private AtomicBoolean cutOnce(Cut cut, Predicate<String> statement) {
        AtomicBoolean fired = new AtomicBoolean();
        run.relay.cutBy(text -> statement.test(text) && fired.compareAndSet(false, true) ? cut : Cut.NONE);
        return fired;
    }

    /** Cuts before and after the first statement of an order, then the second one, and so on. */
    void cutAtEveryStatement(Instance instance) throws InterruptedException {
        for (Cut cut : List.of(Cut.BEFORE, Cut.AFTER)) {
            boolean hasFired = true;
            for (int position = 0; hasFired; position++) {
                run.relay.cutBy(statement -> Cut.NONE);
                await("a working pool")
                        .atMost(LedgerRun.PATIENCE)
                        .until(() -> run.place(instance, lastTenant(), "SEND_FIRST", "key")
                                .equals(LedgerRun.PLACED));
                AtomicInteger left = new AtomicInteger(position);
                AtomicBoolean fired = cutOnce(cut, statement -> left.getAndDecrement() == 0);
                String unused = run.place(instance, lastTenant(), "SEND_FIRST", "key");
                hasFired = fired.get();
            }
        }
        run.relay.cutBy(statement -> Cut.NONE);
    }

    /** Under load and random cuts, each round kills the database and then the older instance. The younger one survives. */
    void killUnderLoad(Instance first, Instance second, DatabaseServer server, int rounds) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        AtomicBoolean stopped = new AtomicBoolean();
        List<Future<?>> loads = new ArrayList<>();
        try {
            Instance older = first;
            Instance younger = second;
            loads.addAll(load(threads, older, stopped));
            for (int round = 0; round < rounds; round++) {
                if (round > 0) {
                    // A cut during the startup would fail it.
                    run.relay.cutBy(statement -> Cut.NONE);
                    older = younger;
                    younger = run.start().awaitReady();
                }
                loads.addAll(load(threads, younger, stopped));
                cutAtRandom();
                awaitMoreOrders();
                server.killAndRestart();
                awaitMoreOrders();
                older.process().kill();
            }
            awaitMoreOrders();
            stopped.set(true);
            run.relay.cutBy(statement -> Cut.NONE);
            for (Future<?> load : loads) {
                load.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private void cutAtRandom() {
        Random cuts = new Random(random.nextLong());
        run.relay.cutBy(statement -> {
            int odds = CuttingRelay.isCommit(statement) ? STATEMENTS_PER_CUT / 6 : STATEMENTS_PER_CUT;
            return cuts.nextInt(odds) > 0 ? Cut.NONE : cuts.nextBoolean() ? Cut.BEFORE : Cut.AFTER;
        });
    }

    private void awaitMoreOrders() {
        int goal = run.confirmed() + ORDERS_BETWEEN_KILLS + random.nextInt(ORDERS_BETWEEN_KILLS);
        await("further orders").atMost(LedgerRun.PATIENCE).until(() -> run.confirmed() >= goal);
    }

    /** All threads but one have an ordering key of their own. */
    private List<Future<?>> load(ExecutorService threads, Instance instance, AtomicBoolean stopped) {
        List<Future<?>> loads = new ArrayList<>();
        for (int i = 0; i < THREADS_PER_INSTANCE; i++) {
            String key = i == 0 ? "none" : "key" + instance.port() + "-" + i;
            Random choices = new Random(random.nextLong());
            loads.add(threads.submit(() -> {
                while (!stopped.get() && instance.process().isAlive()) {
                    String tenant = run.tenants.get(choices.nextInt(run.tenants.size()));
                    String unused = run.place(instance, tenant, WAYS.get(choices.nextInt(WAYS.size())), key);
                }
                return null;
            }));
        }
        return loads;
    }
}

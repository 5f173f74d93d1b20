package io.pharos.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** One broker of each kind. They run the same workload in turn, and the waiting ones are suspended. */
final class BrokerRotation implements AutoCloseable {
    /** The share of a core that the JIT compiler may still use when the timed rounds begin. */
    private static final double COMPILING = 0.05;

    private static final int MAX_WARM_UPS = 4;

    private final NameServerSuite.Options options;
    private final List<Broker> brokers = new ArrayList<>();

    /** One run of a workload on one broker. Round 0 is a warm-up and is not recorded. */
    interface Workload {
        Broker.Cost run(Broker broker, Duration time, int round) throws IOException;
    }

    /** Starts the brokers. */
    BrokerRotation(NameServerSuite.Options options, boolean syncFlush) throws IOException {
        this.options = options;
        try {
            for (Server.Kind kind : options.servers()) {
                Broker broker = Broker.start(kind, options.launcher(), syncFlush);
                brokers.add(broker);
                broker.server().freeze(true);
            }
        } catch (IOException failure) {
            close();
            throw failure;
        }
    }

    /** Runs all rounds of a workload if it is selected. */
    void run(String workload, Workload driver) throws IOException {
        if (!options.workloads().contains(workload)) {
            return;
        }
        for (Broker broker : brokers) {
            double compiling = 1;
            for (int run = 0; run < MAX_WARM_UPS && compiling > COMPILING; run++) {
                Broker.Cost cost = turn(broker, driver, options.warmUp(), 0);
                compiling = (double) cost.spent().compilerNanos() / cost.run().elapsedNanos();
            }
        }
        for (int round = 1; round <= options.rounds(); round++) {
            for (Broker broker : brokers) {
                Broker.Cost unused = turn(broker, driver, options.seconds(), round);
            }
        }
    }

    private static Broker.Cost turn(Broker broker, Workload driver, int seconds, int round) throws IOException {
        broker.server().freeze(false);
        Broker.Cost cost = driver.run(broker, Duration.ofSeconds(seconds), round);
        // Otherwise a faster broker would leave the next one a busier disk.
        broker.server().settle();
        broker.server().freeze(true);
        return cost;
    }

    @Override
    public void close() throws IOException {
        for (Broker broker : brokers) {
            broker.close();
        }
    }
}

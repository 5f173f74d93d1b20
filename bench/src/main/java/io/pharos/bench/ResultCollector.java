package io.pharos.bench;

import java.util.ArrayList;
import java.util.List;

/** Collects measurements and prints each one immediately. */
final class ResultCollector {
    private final List<Measured> values = new ArrayList<>();

    void add(String workload, String size, Server.Kind kind, int round, String metric, double value) {
        Measured measured = new Measured(workload, size, kind, round, metric, value);
        System.out.println(measured.csv());
        values.add(measured);
    }

    List<Measured> values() {
        return List.copyOf(values);
    }
}

package io.pharos.app.cli;

import io.pharos.admin.internal.cluster.Scope;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that narrow a command to some brokers. */
public final class ScopeOptions {
    @Option(
            names = {"-c", "--cluster"},
            paramLabel = "CLUSTER",
            order = 90,
            description = "Only the brokers of this cluster.")
    private @Nullable String cluster;

    @Option(
            names = {"-b", "--broker"},
            paramLabel = "BROKER",
            order = 91,
            description = "Only this broker, by name or address. Repeatable.")
    private List<String> brokers = new ArrayList<>();

    public Scope get() {
        return new Scope(cluster, brokers);
    }
}

package io.pharos.app.apply;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.Terminal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pharos export}. */
@Command(
        name = "export",
        description = "Prints the topics, groups, users, rights and quotas as YAML, for 'pharos apply'.")
public final class ExportCommand extends ClientCommand {
    @Option(
            names = {"-c", "--cluster"},
            paramLabel = "CLUSTER",
            description = "The cluster, if the name servers know several.")
    private @Nullable String cluster;

    @Override
    protected int run() {
        List<DeclarableState> brokers = List.copyOf(DeclarableState.read(members(), new Scope(cluster, List.of()))
                .value()
                .values());
        Map<String, Object> file = new Exporter(brokers, output()::notice).export();
        if (output().isJson()) {
            output().json(file);
        } else {
            Exporter.toYaml(file).lines().forEach(line -> commandLine().getOut().println(Terminal.safeJson(line)));
        }
        List<String> missing = DeclarableState.missing(members(), brokers);
        return missing.isEmpty()
                ? DONE
                : fail("the file is incomplete: " + String.join("; ", missing) + ". Start it, and export again");
    }
}

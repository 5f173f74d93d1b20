package io.pharos.interop.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.program.Cluster.Servers;
import io.pharos.interop.program.Violation.Rule;
import io.pharos.suite.internal.Tags;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the model excuses happens on Apache RocketMQ's servers too. */
@Tag(Tags.SOAK)
class ClientLimitsTest {
    @Test
    void eachExampleSkipsMessagesOnApache() {
        List<Program> examples =
                Stream.of(ClientLimit.values()).map(ClientLimit::example).toList();

        List<Result> results = BatchRun.run(
                getClass().getSimpleName(), Servers.APACHE, new Batch(Topology.ONE_GROUP, examples, Set.of()));

        assertThat(results).allMatch(result -> result.breaks(Rule.SKIPPED) || result.breaks(Rule.OUT_OF_ORDER));
    }
}

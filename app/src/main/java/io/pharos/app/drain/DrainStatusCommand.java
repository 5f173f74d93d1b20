package io.pharos.app.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.admin.internal.drain.IgnoredByDrain;
import io.pharos.admin.internal.drain.StopWrite;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.ClientCommand;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code pharos drain status}. */
@Command(
        name = "status",
        description = "Shows what is left on a draining broker. Changes nothing.",
        footer = "Exit code: 0 safe to stop (or no broker is draining), 1 not safe, 2 usage.")
final class DrainStatusCommand extends ClientCommand {
    @Parameters(arity = "0..1", paramLabel = "BROKER", description = "Default: every broker whose writes are stopped.")
    private @Nullable String broker;

    @Mixin
    private VerdictOptions verdict = new VerdictOptions();

    @Override
    protected int run() throws InterruptedException {
        DrainOptions options = verdict.get(false, false);
        Partial<List<BrokerClient>> brokers = broker == null
                ? StopWrite.stoppedBrokers(admin())
                : new Partial<>(List.of(members().broker(broker)), List.of());
        List<DrainStatus> statuses = new ArrayList<>();
        for (BrokerClient draining : brokers.value()) {
            try (ProgressView progress =
                    ProgressView.open(output(), environment(), commandLine().getOut())) {
                statuses.add(new Drain(draining, new IgnoredByDrain(draining).addTo(options)).status(progress::update));
            }
        }
        int code = output().report("brokers", new Partial<>(statuses, brokers.failures()), all -> {
            all.forEach(status -> VerdictText.print(output(), status));
            if (all.isEmpty() && brokers.failures().isEmpty()) {
                output().line("No broker is draining.");
            }
        });
        return statuses.stream().allMatch(DrainStatus::safeToStop) ? code : FAILED;
    }
}

package io.pharos.app.restart;

import io.pharos.admin.internal.restart.Refusal;
import io.pharos.admin.internal.restart.Server;
import io.pharos.admin.internal.restart.StopCheck;
import io.pharos.app.cli.ClientCommand;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos ok-to-stop}. */
@Command(
        name = "ok-to-stop",
        description = "Exits with 0 if a server can stop now without a failed send, a lost quorum or a single copy.",
        footer = "After a yes, no other server of its group gets one until it has restarted, or for two minutes.")
public final class OkToStopCommand extends ClientCommand {
    @Parameters(paramLabel = "ADDRESS", description = "HOST:PORT of a name server, a controller or a broker.")
    private String address = "";

    @Option(names = "--wait", paramLabel = "DURATION", description = "How long to wait for a yes. Default: 0s.")
    private Duration wait = Duration.ZERO;

    /** The JSON output. */
    public record Answer(
            boolean ok, @Nullable Server server, @Nullable String reason) {}

    @Override
    protected int run() throws InterruptedException {
        StopCheck.Verdict verdict = new StopCheck(admin()).ask(address, wait);
        Refusal refusal = verdict.refusal();
        if (output().isJson()) {
            output().json(new Answer(refusal == null, verdict.server(), refusal == null ? null : refusal.reason()));
        }
        if (refusal != null) {
            return fail("do not stop " + address + ": " + refusal.reason());
        }
        output().line("OK to stop " + verdict.server() + ".");
        return DONE;
    }
}

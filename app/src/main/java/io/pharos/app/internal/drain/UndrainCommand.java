package io.pharos.app.internal.drain;

import io.pharos.admin.internal.drain.StopWrite;
import io.pharos.app.internal.cli.ClientCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code pharos undrain}. */
@Command(
        name = "undrain",
        description = "Lets producers write to a drained broker again.",
        footer = "Interrupt a running drain first, or it stops the writes again.")
public final class UndrainCommand extends ClientCommand {
    @Parameters(paramLabel = "BROKER", description = "The broker's name or address.")
    private String broker = "";

    @Override
    protected int run() {
        return output().outcomes(new StopWrite(members().broker(broker)).resume(members()));
    }
}

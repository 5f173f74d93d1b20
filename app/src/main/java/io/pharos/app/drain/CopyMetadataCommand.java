package io.pharos.app.drain;

import io.pharos.admin.internal.catchup.CatchUp;
import io.pharos.admin.internal.catchup.Readmission;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code pharos broker copy-metadata}. */
@Command(
        name = "copy-metadata",
        description = "Creates the topics and groups of one broker on another. Copies no messages.")
public final class CopyMetadataCommand extends CatchUpCommand {

    @Parameters(index = "0", paramLabel = "FROM", description = "The source broker's name or address.")
    private String from = "";

    @Parameters(index = "1", paramLabel = "TO", description = "The target broker's name or address.")
    private String to = "";

    @Override
    protected int run() throws IOException {
        return catchUp(CatchUp.from(members(), members().broker(from), Readmission.target(members(), to)), to);
    }
}

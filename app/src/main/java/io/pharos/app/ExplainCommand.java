package io.pharos.app;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.Terminal;
import io.pharos.protocol.extension.ExplainRoute;
import io.pharos.protocol.extension.RouteExplanation;
import io.pharos.protocol.frame.ResponseCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Explains a name server's response to a route query. */
@CommandLine.Command(
        name = "explain",
        description = "Explains a topic's route, or why it has none.",
        footer = "Exit code: 0 clients get a route, 1 they do not, 2 no response or a bad option.",
        sortOptions = false,
        exitCodeOnExecutionException = ClientCommand.USAGE)
final class ExplainCommand extends ClientCommand {
    @Parameters(paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Option(names = "--zone", paramLabel = "ZONE", description = "As for a client that asks for this zone.")
    private @Nullable String zone;

    @Option(
            names = "--client",
            paramLabel = "ADDRESS",
            description = "As for a client at this address (IP or IP:PORT).")
    private @Nullable String client;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            hidden = true)
    boolean version;

    @Override
    protected int run() {
        ByteBuffer body = query();
        RouteExplanation explanation =
                AdminClient.decode("the name server", body.duplicate(), RouteExplanation::decode);
        if (output().isJson()) {
            commandLine()
                    .getOut()
                    .println(Terminal.safeJson(
                            StandardCharsets.UTF_8.decode(body).toString()));
        } else {
            ExplanationText.lines(explanation).forEach(output()::line);
        }
        return explanation.outcome().code() == ResponseCode.SUCCESS ? DONE : FAILED;
    }

    /** The response of the first name server that can explain routes. */
    private ByteBuffer query() {
        List<String> failures = new ArrayList<>();
        for (String address : admin().nameServers()) {
            try {
                return admin().call(address, new ExplainRoute(topic, client, zone))
                        .body();
            } catch (AdminException failure) {
                failures.add(
                        failure.hasCode(ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                                ? "the name server at " + address
                                        + " does not know EXPLAIN_ROUTE; it is not a name server of Pharos"
                                : failure.getMessage());
            }
        }
        throw AdminException.rejected(String.join("; ", failures));
    }
}

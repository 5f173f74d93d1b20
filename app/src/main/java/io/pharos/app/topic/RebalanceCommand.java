package io.pharos.app.topic;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.app.cli.DestructiveCommand;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos topic rebalance}. */
@Command(
        name = "rebalance",
        description = "Spreads a topic's ordering keys over all its queues, without breaking their order.")
final class RebalanceCommand extends DestructiveCommand {
    @Parameters(paramLabel = "TOPIC", description = "The topic.")
    private String topic = "";

    @Option(
            names = "--give-up-order",
            description = "Instead, ends the waits for the earlier messages of moved keys. Asks first.")
    private boolean givesUp;

    @Override
    protected int run() throws IOException {
        // It fails for a topic that does not exist.
        var unused = new TopicAdmin(admin()).locate(Scope.ALL, topic);
        KeyMoves moves = new KeyMoves(admin());
        if (givesUp) {
            confirm("let newer messages of " + topic + " overtake older ones of the same key");
        }
        return output().outcomes(List.of(givesUp ? moves.giveUpOrder(topic) : moves.rebalance(topic)));
    }
}

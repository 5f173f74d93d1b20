package io.pharos.app.message;

import io.pharos.admin.internal.message.MessageTrace;
import io.pharos.admin.internal.message.MessageTracer;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.Table;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pharos message trace}. */
@Command(name = "trace", description = "Shows what has happened to a message. Exits with 1 if there is none.")
final class TraceCommand extends ClientCommand {
    @Parameters(paramLabel = "TOPIC", description = "The topic that it was sent to.")
    private String topic = "";

    @Option(names = "--id", paramLabel = "ID", description = "A message id or an offset id.")
    private @Nullable String id;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY",
            description = "One of the message's keys, or its ordering key.")
    private @Nullable String key;

    @Option(
            names = "--trace-topic",
            paramLabel = "TOPIC",
            description = "Where clients write their trace records. Default: RMQ_SYS_TRACE_TOPIC.")
    private @Nullable String traceTopic;

    @Override
    protected int run() {
        String sought = id == null ? key : id;
        if (sought == null || (id != null && key != null)) {
            throw usage("give either --id or --key");
        }
        Partial<List<MessageTrace>> found = new MessageTracer(admin(), traceTopic).trace(topic, sought, id != null);
        int code = output().report("traces", found, traces -> traces.forEach(this::print));
        return code == DONE
                        && found.value().stream().allMatch(trace -> trace.id().isEmpty())
                ? fail("no matching message in topic " + topic)
                : code;
    }

    private void print(MessageTrace trace) {
        if (trace.id().isEmpty()) {
            trace.steps()
                    .forEach(step ->
                            output().notice((step.broker().isEmpty() ? "" : step.broker() + ": ") + step.detail()));
            return;
        }
        output().line("Message " + trace.id());
        Table table = new Table("TIME", "EVENT", "GROUP", "BROKER", "DETAIL");
        for (MessageTrace.Step step : trace.steps()) {
            table.row(
                    step.time() == null ? "now" : step.time(),
                    step.event().replace('_', ' '),
                    step.group(),
                    step.broker().isEmpty() ? null : step.broker(),
                    step.detail());
        }
        output().table(table);
        output().line("");
    }
}

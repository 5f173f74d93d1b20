package io.pharos.app.group;

import io.pharos.admin.internal.group.OffsetReset;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.app.cli.DestructiveCommand;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Table;
import io.pharos.app.cli.Times;
import io.pharos.base.Clock;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code pharos group reset}. */
@Command(name = "reset", description = "Previews and then moves a group's offsets in a topic. Consumers may be online.")
final class ResetCommand extends DestructiveCommand {
    @Parameters(paramLabel = "GROUP", description = "The consumer group.")
    private String group = "";

    @Option(
            names = {"-t", "--topic"},
            required = true,
            paramLabel = "TOPIC",
            description = "The topic.")
    private String topic = "";

    @Option(
            names = "--to",
            paramLabel = "POSITION",
            description = "earliest, latest, or a time such as 2026-01-31T08:00:00Z or 15m (ago).")
    private @Nullable String position;

    @Option(
            names = "--queue",
            paramLabel = "ID",
            description = "Only this queue. Needs --broker if several brokers have the topic.")
    private @Nullable Integer queueId;

    @Option(
            names = "--offset",
            paramLabel = "OFFSET",
            description = "With --queue, instead of --to: the next message to consume.")
    private @Nullable Long offset;

    @Option(names = "--dry-run", description = "Shows only the preview.")
    private boolean dryRun;

    @Mixin
    private ScopeOptions scope = new ScopeOptions();

    @Override
    protected int run() throws IOException {
        if ((position == null) == (offset == null) || (offset != null && queueId == null)) {
            throw usage("give either --to, or --queue and --offset");
        }
        Instant time = position == null ? null : time(position);
        OffsetReset reset = new OffsetReset(
                admin(),
                scope.get(),
                group,
                topic,
                time,
                queueId == null ? null : new OffsetReset.OneQueue(queueId, offset));
        List<OffsetReset.Move> moves = reset.preview();
        if (dryRun) {
            return output().report("preview", new Partial<>(moves, List.of()), all -> print(reset, all, time));
        }
        print(reset, moves, time);
        confirm("reset group " + group + " in " + (queueId == null ? "" : "queue " + queueId + " of ") + "topic "
                + topic);
        return output().outcomes(reset.apply());
    }

    private @Nullable Instant time(String text) {
        try {
            return switch (text) {
                case "earliest" -> Instant.EPOCH;
                case "latest" -> null;
                default -> Times.instant(text, Clock.system());
            };
        } catch (TypeConversionException malformed) {
            throw usage("--to must be earliest, latest or a time: " + malformed.getMessage());
        }
    }

    private void print(OffsetReset reset, List<OffsetReset.Move> moves, @Nullable Instant time) {
        Table table = new Table("BROKER", "QUEUE", "FROM", "TO", "REDELIVERED", "SKIPPED");
        moves.forEach(move ->
                table.row(move.broker(), move.queueId(), move.from(), move.to(), move.redelivered(), move.skipped()));
        output().table(table);
        if (time != null && time.isAfter(Instant.EPOCH)) {
            output().line("The group resumes at the first message stored at or after " + Times.describe(time) + ".");
        }
        output().line("The reset redelivers "
                + moves.stream().mapToLong(OffsetReset.Move::redelivered).sum() + " messages and skips "
                + moves.stream().mapToLong(OffsetReset.Move::skipped).sum() + ".");
        if (reset.hasTimeToLive()) {
            output().line("That includes messages whose time to live has passed. They are not delivered, and become"
                    + " dead letters if the group has ttl.dead.letter=true.");
        }
    }
}

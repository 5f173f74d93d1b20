package io.pharos.app.group;

import io.pharos.admin.internal.group.LaneAdmin;
import io.pharos.app.cli.ClientCommand;
import io.pharos.app.cli.Output;
import io.pharos.app.cli.ScopeOptions;
import io.pharos.app.cli.Table;
import io.pharos.protocol.internal.group.GetLanes;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code pharos group open}, {@code close} and {@code promote}. */
abstract class LaneCommand extends ClientCommand {
    @Parameters(paramLabel = "LANE", description = "The lane's consumer group.")
    private String name = "";

    @Mixin
    private ScopeOptions scope = new ScopeOptions();

    final int setClosed(boolean closed) {
        return output().outcomes(new LaneAdmin(admin()).setClosed(scope.get(), name, closed));
    }

    final int promote() {
        return output().outcomes(new LaneAdmin(admin()).promote(scope.get(), name));
    }

    /** The part of {@code group describe} that compares a base group and its lanes. */
    static void print(Output out, List<GetLanes.Row> rows) {
        if (rows.isEmpty()) {
            return;
        }
        Table table = new Table("LANE", "TAKES", "STATE", "LAG", "PER-SECOND", "DELIVERED", "FAILURES", "DEAD-LETTERS");
        for (GetLanes.Row row : rows) {
            row.problems()
                    .forEach(found ->
                            out.line("Finding: lane " + row.group() + " " + found.problem() + "; " + found.remedy()));
            table.row(
                    row.group(),
                    row.rule().isEmpty() ? "rest" : row.rule(),
                    row.state().name().toLowerCase(Locale.ROOT),
                    row.lag(),
                    String.format(Locale.ROOT, "%.1f", row.rate()),
                    row.delivered(),
                    row.failures(),
                    row.deadLetters());
        }
        out.line("");
        out.table(table);
    }

    @Command(name = "open", description = "Lets a closed lane take messages again while it has a consumer.")
    static final class Open extends LaneCommand {
        @Override
        protected int run() {
            return setClosed(false);
        }
    }

    @Command(name = "close", description = "Closes a lane, and hands its unfinished messages to its base group.")
    static final class Close extends LaneCommand {
        @Override
        protected int run() {
            return setClosed(true);
        }
    }

    @Command(name = "promote", description = "Makes a lane an ordinary group, with all that its base group is owed.")
    static final class Promote extends LaneCommand {
        @Override
        protected int run() {
            return promote();
        }
    }
}

package io.pharos.app.cli;

import io.pharos.admin.internal.cluster.Repair;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** A command that previews a {@link Repair}, and applies it after a confirmation. */
public abstract class RepairCommand extends DestructiveCommand {
    @Option(names = "--dry-run", order = 98, description = "Shows only the preview.")
    private boolean dryRun;

    protected final boolean isDryRun() {
        return dryRun;
    }

    /**
     * Previews, confirms and applies a repair, and returns the exit code.
     *
     * @param summary sentences that follow the preview
     * @param action such as "purge topic orders"
     */
    protected final int repair(Repair repair, String summary, String action) throws IOException {
        return repair(repair, summary, action, repair::apply);
    }

    /** The same, with a function that applies the repair. */
    protected final int repair(Repair repair, String summary, String action, Supplier<List<Outcome>> apply)
            throws IOException {
        if (dryRun) {
            return output().report(
                            "preview", new Partial<>(repair.preview(), List.of()), effects -> print(effects, summary));
        }
        print(repair.preview(), summary);
        confirm(action);
        return output().outcomes(apply.get());
    }

    private void print(List<Repair.Effect> effects, String summary) {
        boolean namesMessages = effects.stream().anyMatch(effect -> effect.id() != null);
        Table table = namesMessages
                ? new Table("BROKER", "TOPIC", "QUEUE", "OFFSET", "ID")
                : new Table("BROKER", "TOPIC", "QUEUE", "FROM", "TO", "MESSAGES");
        for (Repair.Effect effect : effects) {
            if (namesMessages) {
                table.row(effect.broker(), effect.topic(), effect.queueId(), effect.from(), effect.id());
            } else {
                table.row(
                        effect.broker(),
                        effect.topic(),
                        effect.queueId(),
                        effect.from(),
                        effect.to(),
                        effect.messages());
            }
        }
        output().table(table);
        output().line(summary);
    }
}

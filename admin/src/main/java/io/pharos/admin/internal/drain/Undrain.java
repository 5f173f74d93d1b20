package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.catchup.CatchUp;
import io.pharos.admin.internal.catchup.Readmission;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.GroupNotes;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.admin.internal.rpc.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The plan to undo a drain: the group gets what the catalog has left to its operator, and then accepts writes. */
public record Undrain(Roster members, BrokerClient broker, Optional<CatchUp> catchUp) {
    private static final int MAX_STEPS = 20;

    /** Changes nothing. */
    public static Undrain plan(Roster members, String nameOrAddress) {
        BrokerClient broker = Readmission.target(members, nameOrAddress);
        return new Undrain(members, broker, CatchUp.ofReturn(members, broker));
    }

    public List<String> steps() {
        return catchUp.map(CatchUp::steps).orElse(List.of());
    }

    /** See {@link CatchUp#unconfirmed}. */
    public List<String> unconfirmed() {
        return catchUp.map(CatchUp::unconfirmed).orElse(List.of());
    }

    /** Writes stay stopped unless the group is up to date. */
    public List<Outcome> run() {
        members.requireConfirmed(List.of(broker));
        return new KeyMoves(broker.client())
                .joining(broker, catchUp.map(plan -> plan.preview().topics()).orElse(List.of()), this::resume);
    }

    private List<Outcome> resume() {
        List<Outcome> outcomes =
                new ArrayList<>(catchUp.map(plan -> plan.run().failures()).orElse(List.of()));
        if (outcomes.isEmpty()) {
            if (!steps().isEmpty()) {
                outcomes.add(
                        new Outcome(broker.name(), true, "brought up to date: " + Examples.of(steps(), MAX_STEPS)));
            }
            // The slaves of a group that was refused are known only now.
            outcomes.addAll(new StopWrite(
                            members.isOutdated(broker.name()) ? Survey.one(broker.client(), broker.name()) : broker)
                    .resume(members));
            GroupNotes notes = new GroupNotes(members, broker.name());
            notes.clearDrained();
            if (notes.clearUnreached()) {
                outcomes.add(new Outcome(
                        broker.name(),
                        true,
                        "warning: the catalog did not reach it while it was down, so it may lack changes, such as a longer retention;"
                                + " run 'pharos broker add " + broker.name() + "', and then 'pharos doctor'"));
            }
        }
        return outcomes;
    }
}

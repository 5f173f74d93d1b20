package io.pharos.app.generated;

import io.pharos.app.generated.cluster.Settings;
import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.step.MembershipSteps.AddBroker;
import io.pharos.app.generated.step.PullSteps.Pull;
import io.pharos.app.generated.step.ReturnAfterAbsence;
import io.pharos.app.generated.step.Step;
import io.pharos.app.generated.step.UserSteps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Random programs with two broker groups have no users, so this one checks the secrets of a group that returns. */
final class AbsencePrograms {
    private static final QueueRef QUEUE = new QueueRef("orders", "b", 0);

    private AbsencePrograms() {}

    static Map<String, Program> all() {
        List<Step> steps = new ArrayList<>(Regressions.program(
                        Topology.TWO_GROUPS,
                        new UserSteps.CreateUser(),
                        new UserSteps.Grant("Topic:*", "Pub", true),
                        new AddBroker("b"))
                .steps());
        for (ReturnAfterAbsence.Change change : List.of(
                ReturnAfterAbsence.Change.ENLARGED,
                ReturnAfterAbsence.Change.PURGED,
                ReturnAfterAbsence.Change.RECREATED)) {
            steps.addAll(List.of(
                    new UserSteps.SendAsUser(QUEUE, false),
                    new ReturnAfterAbsence("orders", change),
                    new UserSteps.SendAsUser(QUEUE, true),
                    new UserSteps.SendAsUser(QUEUE, false),
                    new Pull("billing", 1, QUEUE, 32, true)));
        }
        Map<String, String> settings = new HashMap<>(Program.SMALL_FILES);
        settings.putAll(Settings.USERS);
        return Map.of(
                "a group that returns has no revoked secret and no removed message",
                new Program(Topology.TWO_GROUPS, settings, steps));
    }
}

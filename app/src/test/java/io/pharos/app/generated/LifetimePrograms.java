package io.pharos.app.generated;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.step.LifetimeSteps;
import io.pharos.app.generated.step.LifetimeSteps.Event;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Few seeds have the steps of {@link LifetimeSteps}, so these programs reach each of their events. */
final class LifetimePrograms {
    private LifetimePrograms() {}

    private static List<Event> events(String names) {
        return Stream.of(names.split(" ", -1)).map(Event::valueOf).toList();
    }

    static Map<String, Program> all() {
        return Map.of(
                "messages expire and are held through a crash", program(Topology.SINGLE, "CRASH"),
                "messages expire and are held through a failover", program(Topology.ELECTED, "FAILOVER"));
    }

    private static Program program(Topology topology, String stop) {
        List<Event> expiring = events("SEND SEND_SHORT WAIT FAIL CONSUME SEND_SHORT SEND " + stop
                + " WAIT WAIT CONSUME SEND_SHORT JUMP SEND");
        return Regressions.program(
                topology,
                new LifetimeSteps.ExpireMessages("a", false, true, true, expiring),
                new LifetimeSteps.ExpireMessages("a", true, true, false, expiring),
                new LifetimeSteps.KeepMessages("a", events("SEND SEND CONSUME WAIT SEND " + stop + " WAIT WAIT")));
    }
}

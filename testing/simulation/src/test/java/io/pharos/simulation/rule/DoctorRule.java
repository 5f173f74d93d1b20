package io.pharos.simulation.rule;

import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import java.util.stream.Stream;

/** While {@code doctor} is clean, no server has been down or full for long, and no revoked user gets in. */
public final class DoctorRule {
    private static final double NOTICE_SECONDS = 20;

    private final History history;
    private final Conditions conditions;

    public DoctorRule(History history, Conditions conditions) {
        this.history = history;
        this.conditions = conditions;
    }

    public Stream<Finding> check() {
        return history.commands("doctor").filter(Command::hasSucceeded).flatMap(this::check);
    }

    private Stream<Finding> check(Command doctor) {
        Stream<String> outages = history.outages.stream()
                .filter(outage -> outage.isTotal() || outage.isOfDisk())
                .filter(outage -> outage.start() < doctor.start() - NOTICE_SECONDS && outage.end() > doctor.end())
                // A drained group may stop.
                .filter(outage -> outage.group == null
                        || (conditions.isMember(outage.group, outage.start())
                                && !conditions.mayBeDrained(outage.group, outage.start(), doctor.end())))
                .map(outage -> outage.kind.toString());
        Stream<String> admissions = history.admissions.stream()
                .filter(admission -> admission.time() > doctor.end() && admission.time() < doctor.end() + 1)
                .map(admission -> "revoked user");
        return Stream.concat(outages, admissions)
                .map(what ->
                        Finding.of(Finding.Kind.DOCTOR_MISSED_OUTAGE, what, "it was clean at %.1f s", doctor.end()));
    }
}

package io.pharos.app.cluster;

import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.doctor.Doctor;
import io.pharos.admin.internal.doctor.Finding;
import io.pharos.app.cli.ClientCommand;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code pharos doctor}. */
@Command(
        name = "doctor",
        description = "Checks the cluster for common faults and names their remedies.",
        footer = "Exit code: 0 no findings, 1 findings, 2 usage.")
public final class DoctorCommand extends ClientCommand {
    @Override
    protected boolean acceptsUnsupportedServers() {
        return true;
    }

    @Override
    protected int run() {
        Doctor doctor = new Doctor(admin());
        ClusterSnapshot cluster = ClusterSnapshot.read(admin());
        List<Finding> findings = doctor.examine(cluster);
        List<String> notes = doctor.notes(cluster);
        if (output().isJson()) {
            output().json(
                            notes.isEmpty()
                                    ? Map.of("findings", findings)
                                    : Map.of("findings", findings, "notes", notes));
        } else if (findings.isEmpty()) {
            output().line(
                            "No problems found in addresses, name servers, stop-writes, disks, replication, client ids or subscriptions.");
        } else {
            for (Finding finding : findings) {
                output().line("[" + finding.check().name().toLowerCase(Locale.ROOT) + "] " + finding.subject() + ": "
                        + explained(finding.problem()));
                output().line("  Remedy: " + finding.remedy());
            }
        }
        if (!output().isJson()) {
            notes.forEach(note -> output().line("Note: " + note));
        }
        return findings.isEmpty() ? DONE : FAILED;
    }
}

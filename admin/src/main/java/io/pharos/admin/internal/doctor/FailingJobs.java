package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.Build;
import java.util.Collection;
import java.util.List;

/** Findings for the background jobs whose last run has failed. */
final class FailingJobs {
    private FailingJobs() {}

    static List<Finding> of(String server, List<String> jobs) {
        return jobs.stream()
                .map(job -> new Finding(
                        Finding.Check.STORAGE,
                        server,
                        "a background job fails: " + job,
                        "the server retries it; see its log for the details, and check its disk"))
                .toList();
    }

    /** Leaves out a name server that does not respond, because the check of its fences reports that. */
    static List<Finding> ofNameServers(AdminClient client, Collection<String> addresses) {
        return client.gather(addresses, address -> of(address, read(client, address))).value().values().stream()
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> read(AdminClient client, String nameServer) {
        String jobs = client.call(nameServer, new ListFences(), ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                .ext()
                .get(Build.FAILING_JOBS_KEY);
        return jobs == null ? List.of() : jobs.lines().toList();
    }
}

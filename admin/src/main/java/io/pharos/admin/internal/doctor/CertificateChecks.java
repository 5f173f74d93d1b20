package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.route.KvTable;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds TLS certificates that end soon. Other checks report a server that does not respond. */
final class CertificateChecks {
    /** As in the alert PharosCertificateExpiring. */
    private static final Duration NOTICE = Duration.ofDays(14);

    private CertificateChecks() {}

    static List<Finding> examine(AdminClient client, Collection<String> nameServers, List<BrokerClient> brokers) {
        List<String> replicas = brokers.stream()
                .flatMap(broker ->
                        Stream.concat(Stream.ofNullable(broker.ref().master()), broker.ref().slaves().stream()))
                .toList();
        Instant now = Instant.ofEpochMilli(client.clock().wallMillis());
        return client
                .gather(
                        Stream.concat(nameServers.stream(), replicas.stream()).toList(),
                        server -> finding(server, read(client, server, nameServers.contains(server)), now))
                .value()
                .values()
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private static @Nullable String read(AdminClient client, String server, boolean isNameServer) {
        return isNameServer
                ? client.call(server, new ListFences(), ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                        .ext()
                        .get(Build.CERTIFICATE_EXPIRY_KEY)
                : client.read(server, new GetBrokerRuntimeInfo(), KvTable::decode)
                        .table()
                        .get(Build.CERTIFICATE_EXPIRY_KEY);
    }

    private static Optional<Finding> finding(String server, @Nullable String expiry, Instant now) {
        return Optional.ofNullable(expiry)
                .map(millis -> Instant.ofEpochMilli(AdminClient.decode(server, millis, Long::parseLong)))
                .filter(end -> end.isBefore(now.plus(NOTICE)))
                .map(end -> new Finding(
                        Finding.Check.ACCESS,
                        server,
                        "its TLS certificate " + (end.isBefore(now) ? "has ended" : "ends") + " at " + end,
                        "replace the files in tls.server.certPath and tls.server.keyPath; the server reloads them"));
    }
}

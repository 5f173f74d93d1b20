package io.pharos.admin.internal.mirror;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.AccessSettings;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.LogSummary;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.storage.StorageSettings;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds standbys that would admit other callers than their master, or keep fewer messages. They copy its users, but not its file. */
public record StandbyCheck(AdminClient client, Mirror mirror) {
    /** A fault of one replica. */
    public record Problem(String address, String problem, String remedy, boolean concernsAccess) {
        Problem(String address, String problem, String remedy) {
            this(address, problem, remedy, true);
        }

        @Override
        public String toString() {
            return address + " " + problem + "; " + remedy;
        }
    }

    private record Access(
            AccessSettings settings,
            long unreadableSecrets,
            @Nullable LogSummary log) {}

    /** Compares the responding replicas of a region with the master. Empty if there is no master. */
    public Partial<List<Problem>> compare(String region) {
        String master = mirror.master().map(Map.Entry::getKey).orElse(null);
        List<String> replicas = new ArrayList<>(mirror.in(region).keySet());
        if (master == null || replicas.contains(master)) {
            return new Partial<>(List.of(), List.of());
        }
        replicas.add(master);
        return client.gather(replicas, this::read).map(all -> {
            List<Problem> problems = new ArrayList<>();
            Access expected = all.get(master);
            if (expected != null) {
                all.forEach((address, access) -> problems.addAll(differences(address, access, expected)));
            }
            return problems;
        });
    }

    private static List<Problem> differences(String address, Access standby, Access master) {
        List<Problem> problems = new ArrayList<>();
        List<String> laxer = standby.settings.laxerThan(master.settings);
        if (!laxer.isEmpty()) {
            problems.add(new Problem(
                    address,
                    "admits callers that its master denies, because it has " + String.join(", ", laxer),
                    "give it the master's security settings, and restart it"));
        }
        if (standby.unreadableSecrets > master.unreadableSecrets) {
            problems.add(wrongKey(address, standby));
        }
        List<String> harmful =
                new StorageSettings(master.settings.config(), standby.settings.config()).harmfulDifferences();
        if (!harmful.isEmpty()) {
            problems.add(new Problem(
                    address,
                    "would not keep or accept messages as its master does, because it has "
                            + String.join(", ", harmful),
                    "give it the master's values, and restart it",
                    false));
        }
        if (standby.log != null && master.log != null && standby.log.lacksHeadOf(master.log)) {
            problems.add(new Problem(
                    address,
                    "has deleted unexpired messages that its master has, before log offset " + standby.log.start(),
                    "free space on its disk, and start it with an empty directory after 'pharos mirror recover'",
                    false));
        }
        return problems;
    }

    /** What a replica shows by itself, when its master is lost. Never throws, because a promotion must go on. */
    public List<Problem> examine(String replica) {
        return client.gather(List.of(replica), this::ownProblems).value().getOrDefault(replica, List.of());
    }

    private List<Problem> ownProblems(String address) {
        Access access = read(address);
        if (access.settings.requiresUsers()) {
            return access.unreadableSecrets > 0 ? List.of(wrongKey(address, access)) : List.of();
        }
        return new BrokerUsers(client, address).list().stream().noneMatch(BrokerUsers::isUser)
                ? List.of()
                : List.of(new Problem(
                        address,
                        "has users, but does not require them",
                        "check its authenticationEnabled and accessReportOnly"));
    }

    private static Problem wrongKey(String address, Access access) {
        return new Problem(
                address,
                "cannot decrypt the secrets of " + access.unreadableSecrets + " users, who cannot sign in there",
                "give it the userKeyFile of the other region, and restart it");
    }

    private Access read(String address) {
        BrokerClient broker = BrokerClient.at(client, mirror.name(), address);
        KeyValues stats = broker.runtime().stats();
        return new Access(
                new AccessSettings(broker.config()),
                stats.number(RuntimeKeys.UNREADABLE_SECRETS),
                LogSummary.of(stats.values()));
    }
}

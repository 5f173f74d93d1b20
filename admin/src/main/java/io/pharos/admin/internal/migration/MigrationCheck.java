package io.pharos.admin.internal.migration;

import io.pharos.admin.internal.access.BrokerUsers;
import io.pharos.admin.internal.cluster.ApacheFeatures;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.order.OrderedTopics;
import io.pharos.protocol.internal.migration.ApacheFence;
import io.pharos.protocol.internal.migration.MigrationStatus;
import io.pharos.protocol.internal.migration.MigrationStatus.Pops;
import io.pharos.protocol.internal.migration.MigrationStatus.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds what forbids a migration, and what it would lose. Changes nothing. */
final class MigrationCheck {
    private static final Duration CATCH_UP = Duration.ofSeconds(30);

    private final RegisteredReplicas members;
    private final Duration popTimeout;
    private final Findings findings = new Findings();

    MigrationCheck(RegisteredReplicas members, Duration popTimeout) {
        this.members = members;
        this.popTimeout = popTimeout;
    }

    MigrationPlan run() {
        for (BrokerClient broker : members.pharos()) {
            MigrationStatus status = new PharosReplica(broker).status();
            if (status.hasTakenOver()) {
                boolean finished = status.stage() == Stage.MASTER;
                checkReplaced(finished);
                return plan(List.of(broker), finished);
            }
        }
        checkMembers();
        if (findings.problems().isEmpty()) {
            checkPair(
                    members.masters().get(0), new PharosReplica(members.pharos().get(0)));
        }
        return plan(members.pharos(), false);
    }

    private MigrationPlan plan(List<BrokerClient> pharos, boolean finished) {
        return new MigrationPlan(
                members.name(),
                RegisteredReplicas.addresses(members.masters()).stream()
                        .findFirst()
                        .orElse(null),
                RegisteredReplicas.addresses(pharos).stream().findFirst().orElse(null),
                finished,
                findings.problems(),
                findings.losses(),
                findings.warnings());
    }

    private void checkReplaced(boolean finished) {
        if (!finished) {
            requireResponses();
            if (members.masters().isEmpty()) {
                findings.losses().add("the users and pop settings, unless you start the Apache RocketMQ broker again");
            }
        }
        List<BrokerClient> active = members.masters().stream()
                .filter(master -> !RegisteredReplicas.fence(master).isSet())
                .toList();
        Findings.add(
                findings.problems(),
                "a Pharos broker is the master, but Apache RocketMQ accepts sends too",
                RegisteredReplicas.addresses(active),
                "stop one of them");
    }

    private void checkMembers() {
        List<String> problems = findings.problems();
        if (Stream.concat(members.masters().stream(), members.apacheSlaves().stream())
                .map(BrokerClient::config)
                .anyMatch(ApacheFeatures::electsMaster)) {
            problems.add(members.name() + " uses DLedger or a controller, so no Pharos slave can follow it;"
                    + " start a new broker group and run 'pharos drain " + members.name() + "'");
            return;
        }
        requireResponses();
        if (members.masters().size() != 1) {
            problems.add(members.name() + " has " + members.masters().size()
                    + " running Apache RocketMQ masters; a migration needs one");
        }
        if (members.pharos().isEmpty()) {
            problems.add(members.name() + " has no Pharos slave; start 'pharos broker' with brokerName="
                    + members.name() + ", brokerRole=SLAVE and an unused brokerId");
        }
        List<String> others = new ArrayList<>(RegisteredReplicas.addresses(members.apacheSlaves()));
        RegisteredReplicas.addresses(members.pharos()).stream().skip(1).forEach(others::add);
        Findings.add(
                problems,
                "other slaves, whose logs would diverge from the new master's",
                others,
                "stop them, and add slaves with empty directories afterwards");
    }

    private void requireResponses() {
        members.failures()
                .forEach(failure ->
                        findings.problems().add(failure.target() + " could not be checked: " + failure.detail()));
    }

    private void checkPair(BrokerClient apache, PharosReplica pharos) {
        KeyValues config = apache.config();
        ApacheFence fence = new ApacheFence(config.values());
        if (fence.isSet()) {
            findings.warnings()
                    .add("an unfinished migration has stopped sends and reads; finish it, or undo it with --abort");
        }
        checkNameServers(config, pharos);
        OrderedTopics.warningFor(apache, null).ifPresent(findings.warnings()::add);
        KeyValues pharosConfig = pharos.broker().config();
        new SettingsCheck(config, pharosConfig).run(findings);
        AccessCheck access = new AccessCheck(config, pharosConfig);
        access.run(findings);
        long oldPopMillis = apache.runtime().nowMillis() - popTimeout.toMillis();
        // The slave of a retired master may have lost its connection, and cannot find the master again.
        MigrationStatus status =
                pharos.await(fence.isRetired() ? Duration.ZERO : CATCH_UP, it -> it.stage() != Stage.CATCHING_UP);
        if (status.stage() == Stage.READY) {
            checkPops(status, oldPopMillis);
            new DataCheck(apache, pharos, findings).run(!fence.isSet());
        } else if (!fence.isSet()) {
            findings.problems()
                    .add("the Pharos slave at " + pharos.address() + " is not ready: " + status.detail()
                            + "; try again when 'pharos cluster' shows no lag");
        }
        // A missing right must show now, and not after the switch.
        access.compareUsers(
                BrokerUsers.of(apache).export(), BrokerUsers.of(pharos.broker()).list(), findings);
    }

    private void checkNameServers(KeyValues config, PharosReplica pharos) {
        Findings.add(
                findings.problems(),
                "name servers that list the master, but not the Pharos slave",
                members.views().entrySet().stream()
                        .filter(view -> !view.getValue().containsValue(pharos.address()))
                        .map(Map.Entry::getKey)
                        .toList(),
                "add them to its namesrvAddr");
        ConfigAdmin.missingNameServers(pharos.broker().client(), config).ifPresent(findings.problems()::add);
    }

    /** A consumer at work always has some. The switch waits for those that were popped within its timeout. */
    private void checkPops(MigrationStatus status, long oldMillis) {
        Findings.add(
                findings.losses(),
                "unacknowledged pop messages, which would never be redelivered",
                describe(status.pops().stream().filter(pops -> pops.oldestPopMillis() < oldMillis)),
                "let their consumers acknowledge them, or stop those consumers and wait for the invisible time");
        Findings.add(
                findings.warnings(),
                "pop messages in progress",
                describe(status.pops().stream().filter(pops -> pops.oldestPopMillis() >= oldMillis)),
                "the switch waits up to " + popTimeout.toSeconds() + " s for their acknowledgements");
    }

    static List<String> describe(Stream<Pops> all) {
        return all.map(pops -> pops.count() + " of " + pops.subscription()).toList();
    }
}

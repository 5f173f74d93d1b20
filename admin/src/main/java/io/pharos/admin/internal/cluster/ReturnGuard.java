package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.catalog.kind.NoteKeys;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Keeps a broker group that is away from undoing a cluster-wide change. It carries no change there; only the catalog does. One
 * instance serves one run of a plan.
 *
 * <ul>
 *   <li>If the catalog has the change for the group, the name servers get the subject's name, which the group withholds while it reaches no
 *       other master. A retired group that is to remove messages also waits for its undrain.
 *   <li>Otherwise, after a revocation or a removal of messages, a retired group needs {@code --keep-data} or an empty store.
 * </ul>
 *
 * <p>A member that is removed before it has returned counts as retired for both.
 *
 * <p>If a caller has no right on the name servers, or uses {@code mqadmin}, the name servers admit a returning group.
 * It repeats a deletion at once if the catalog has it, and otherwise keeps the messages.
 */
final class ReturnGuard {

    /** A group that never returns must not fill the store. Users do not count, because their revocation must reach it. */
    private static final int MAX_NOTES = 2_000;

    private final ChangePlan plan;
    private final ClusterCatalog catalog;
    private final Survey<?> survey;
    private final Roster members;
    private final List<String> absent;
    private final boolean revokes;
    private final boolean removes;
    private final int unrecordedBefore;
    private final List<Outcome> failures = new ArrayList<>();
    private final Set<String> noted = new TreeSet<>();

    /** They take back the notes of a revocation that no broker has made, so that its user is not refused. */
    private final List<Runnable> withdrawals = new ArrayList<>();

    ReturnGuard(ChangePlan plan, ClusterCatalog catalog) {
        this.plan = plan;
        this.catalog = catalog;
        survey = requireNonNull(plan.survey());
        members = survey.members();
        boolean isShared = plan.shared() != null;
        absent = members.absent(survey.reach())
                .filter(group -> isShared && !group.replicas().isEmpty())
                .map(RosterEntry::name)
                .toList();
        revokes = isShared && plan.kind() == ChangePlan.Kind.REVOKING;
        removes = isShared && plan.kind() == ChangePlan.Kind.DESTRUCTIVE;
        unrecordedBefore = catalog.unrecorded();
    }

    /** A revocation is noted first, because it may end the caller's right to do so. It is never refused. */
    void beforeChange() {
        if (!revokes && !removes) {
            return;
        }
        List<String> replaced = members.withReplacedStore(survey.reach());
        replaced.forEach(name -> failures.add(new Outcome(
                name,
                false,
                name
                        + " runs without its earlier store, which would undo this change when it returns; restart it with that store,"
                        + " or if that is lost, run 'pharos broker add " + name
                        + " --accept-store'. Then run this command again")));
        absent.stream()
                .filter(name -> members.isRetired(name) && !members.isOutdated(name) && !catalog.reaches(name))
                .findFirst()
                .ifPresent(name -> uninformedNameServer(name)
                        .ifPresent(problem -> failures.add(new Outcome(name, false, problem))));
        if (revokes) {
            Stream.concat(absent.stream(), replaced.stream()).forEach(name -> guard(name, catalog.reaches(name)));
        } else if (!failures.isEmpty()) {
            throw AdminException.rejected(
                    "nothing was changed, because " + failures.get(0).detail());
        }
    }

    /** Any other change is noted only once a broker has made it. */
    List<Outcome> afterChange(List<Outcome> outcomes) {
        if (outcomes.stream().noneMatch(Outcome::ok)) {
            if (revokes && isRefusedByAll(outcomes)) {
                withdrawals.forEach(Runnable::run);
            }
            return outcomes;
        }
        boolean isRecorded = catalog.unrecorded() == unrecordedBefore;
        absent.stream()
                .filter(name -> !revokes || (!isRecorded && catalog.reaches(name)))
                .forEach(name -> guard(name, isRecorded && catalog.reaches(name)));
        if (isRecorded && plan.shared() != null && plan.shared().subject() == null) {
            absent.stream()
                    .filter(name -> members.isMember(name) && catalog.reaches(name))
                    .findFirst()
                    .ifPresent(name -> new Stamps(members).noteChange(name, catalog.millis()));
        }
        if (revokes) {
            // Its master is frozen or lacks replicas, and a group may be removed before the command is repeated.
            outcomes.stream()
                    .filter(outcome -> !outcome.ok())
                    .filter(outcome -> members.lacksReplica(outcome.target())
                            || (!outcome.hasResponse() && isRecorded && catalog.reaches(outcome.target())))
                    .map(Outcome::target)
                    .filter(name -> members.registered().contains(name) && members.isMember(name))
                    .forEach(name -> guard(name, isRecorded && catalog.reaches(name)));
            noted.forEach(this::noteRecorded);
        }
        return Stream.concat(outcomes.stream(), failures.stream()).toList();
    }

    /** After any other failure, a broker may have made the change. */
    private boolean isRefusedByAll(List<Outcome> outcomes) {
        return !catalog.hasRecorded()
                && survey.value().keySet().stream()
                        .filter(broker -> !absent.contains(broker.name()))
                        .allMatch(broker -> outcomes.stream()
                                .anyMatch(outcome -> outcome.target().equals(broker.name())
                                        && (outcome.code() == ResponseCode.NO_PERMISSION
                                                || outcome.code() == ResponseCode.INVALID_PARAMETER)));
    }

    /** Lets the group refuse the user even if all stores with the change are lost. The change may have ended the caller's right to note that. */
    private void noteRecorded(String name) {
        String user = requireNonNull(requireNonNull(plan.shared()).subject());
        Partial<Optional<String>> result = AdminClient.attempt(new GroupNotes(members, name), notes -> {
            catalog.recordedNotes(user)
                    .forEach(key -> notes.put(NoteKeys.changed(name), key, catalog.millis(), Integer.MAX_VALUE));
            return name;
        });
        result.failures()
                .forEach(failure -> plan.client()
                        .warn(name + " would admit user " + user
                                + " as before if the other groups were lost before it returns; make this change again in that case. A name server has not recorded it: "
                                + failure.detail()));
    }

    private void guard(String name, boolean catchesUp) {
        GroupNotes notes = new GroupNotes(members, name);
        Sharing sharing = requireNonNull(plan.shared());
        String subject = sharing.subject();
        boolean marks = removes || (revokes && !catchesUp);
        try {
            if (marks && members.isMember(name) && members.versionsOf(name).noneMatch(RosterEntry::missedChange)) {
                // They are left over from an absence that has ended.
                notes.clearRemovals();
            }
            if (catchesUp && subject != null) {
                noteChanged(notes, NoteKeys.of(sharing.kinds().iterator().next(), subject));
                noted.add(name);
            } else if (!catchesUp && (revokes || removes)) {
                notes.put(NoteKeys.earlier(name), NoteKeys.INCOMPLETE, 0, Integer.MAX_VALUE);
            } else if (!catchesUp && members.isRetired(name)) {
                notes.put(NoteKeys.UNREACHED, name, 0, Integer.MAX_VALUE);
            }
            if (marks) {
                mark(name);
            }
        } catch (AdminException failure) {
            Outcome unnoted = failure.on(name);
            if (revokes) {
                failures.add(unnoted);
            } else if (removes && !catchesUp) {
                // A caller may have the right to a topic, and none to the name servers. It cannot repair that.
                failures.add(new Outcome(
                        name,
                        unnoted.isDenial(),
                        name + " is away, and keeps its messages if it returns, because " + unnoted.detail()));
            }
        }
    }

    /** Only a revocation fails without its note. */
    private void noteChanged(GroupNotes notes, String key) {
        String name = notes.broker();
        try {
            if (revokes) {
                String earlier = notes.read(NoteKeys.changed(name)).get(key);
                withdrawals.add(() -> notes.withdraw(key, catalog.millis(), earlier));
            }
            notes.put(NoteKeys.changed(name), key, catalog.millis(), revokes ? Integer.MAX_VALUE : MAX_NOTES);
        } catch (AdminException failure) {
            if (revokes) {
                throw failure;
            }
            plan.client()
                    .warn("start " + name
                            + " only while another broker group runs, because a name server has not recorded that it lacks this change: "
                            + failure.getMessage());
        }
    }

    private void mark(String name) {
        boolean isRetired = members.isRetired(name);
        if (!members.versionsOf(name)
                .allMatch(group -> isRetired ? group.state() == RosterEntry.State.OUTDATED : group.missedChange())) {
            // A name server that was down during the drain still has the group as a member.
            members.change(new ChangeBrokerRoster(name, isRetired ? RosterEntry.State.OUTDATED : null, null, true));
        }
    }

    /** Without peers, a name server that the command does not reach never learns that it must refuse a group. */
    private Optional<String> uninformedNameServer(String retired) {
        AdminClient client = plan.client();
        if (client
                .gather(members.rosters().keySet(), new ConfigAdmin(client)::nameServerConfig)
                .value()
                .values()
                .stream()
                .anyMatch(config -> !config.values().getOrDefault("peers", "").isBlank())) {
            return Optional.empty();
        }
        return members.unreachable().stream()
                .findFirst()
                .map(down -> "start " + down.target())
                .or(() -> client.gather(survey.value().keySet(), BrokerClient::config).value().values().stream()
                        .flatMap(config -> ConfigAdmin.missingNameServers(client, config).stream())
                        .findFirst())
                .map(remedy -> "a name server that misses this change would admit the retired group " + retired
                        + " with its old data; " + remedy
                        + ", or set peers on the name servers, and run the command again");
    }
}

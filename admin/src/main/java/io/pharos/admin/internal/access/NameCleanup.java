package io.pharos.admin.internal.access;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Sharing;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.route.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Removes what a later topic or group would inherit from a deleted one: the entries that allow its name, and its quota. */
public final class NameCleanup {
    private final AdminClient client;
    private final Scope scope;
    private final Set<AclResource> resources;
    private final @Nullable QuotaSubject quota;

    private NameCleanup(
            AdminClient client, @Nullable String cluster, Set<AclResource> resources, @Nullable QuotaSubject quota) {
        this.client = client;
        scope = new Scope(cluster, List.of());
        this.resources = resources;
        this.quota = quota;
    }

    /** Deletes a topic, and then its leftovers. */
    public static List<Outcome> deleteTopic(AdminClient client, @Nullable String cluster, String topic) {
        // Another cluster under the same name servers has rights of its own.
        return new TopicAdmin(client)
                .delete(
                        cluster,
                        topic,
                        (owner, deletion) -> new NameCleanup(
                                        client,
                                        owner,
                                        Set.of(AclResource.of(AclResource.Type.TOPIC, topic)),
                                        QuotaSubject.topic(topic))
                                .after(deletion));
    }

    /** Deletes a group, and then its leftovers. */
    public static List<Outcome> deleteGroup(AdminClient client, @Nullable String cluster, String group) {
        return new GroupAdmin(client)
                .delete(
                        cluster,
                        group,
                        deletion -> ofGroup(client, cluster, group).after(deletion));
    }

    private static NameCleanup ofGroup(AdminClient client, @Nullable String cluster, String group) {
        return new NameCleanup(
                client,
                cluster,
                Set.of(
                        AclResource.of(AclResource.Type.GROUP, group),
                        AclResource.of(AclResource.Type.TOPIC, Names.DEAD_LETTERS + group)),
                QuotaSubject.isGroupName(group) ? QuotaSubject.group(group) : null);
    }

    /** Runs after a deletion, unless that has failed. Returns its outcomes, and one for each group that had leftovers. */
    private List<Outcome> after(List<Outcome> deletion) {
        List<Outcome> outcomes = new ArrayList<>(deletion);
        if (deletion.stream().allMatch(Outcome::ok)) {
            Survey<BrokerRef> groups = Survey.of(client, scope, BrokerClient::ref);
            // The deletion has named the groups that are down.
            List<String> down = groups.members().withoutMaster(scope).stream()
                    .map(RosterEntry::name)
                    .toList();
            ChangeExecutor.run(ChangePlan.of(
                                    ChangePlan.Kind.ADDITIVE,
                                    groups,
                                    (broker, ref) -> Step.of(() -> String.join("; ", remove(broker))))
                            .sharing(Sharing.of(CatalogKind.USER, CatalogKind.QUOTA)))
                    .stream()
                    .filter(outcome -> !down.contains(outcome.target()))
                    .forEach(outcomes::add);
        }
        return outcomes;
    }

    /** Entries that deny stay, because a wider entry would otherwise allow the name. */
    private List<String> remove(BrokerClient broker) {
        List<String> details = new ArrayList<>();
        try {
            for (UserDetails user : BrokerUsers.of(broker).list()) {
                for (AclEntry entry : user.entries()) {
                    if (entry.allow() && resources.contains(entry.resource())) {
                        details.add(revoke(broker, user, entry));
                    }
                }
            }
            if (quota != null
                    && QuotaAdmin.read(broker).orElse(List.of()).stream()
                            .anyMatch(each -> each.subject().equals(quota))) {
                broker.call(new DeleteQuota(quota, Set.of()));
                details.add("removed the quota");
            }
        } catch (AdminException refused) {
            if (!refused.hasCode(ResponseCode.NO_PERMISSION)) {
                throw refused;
            }
            details.add("rights and quotas for the name may remain; ask a super user to check 'pharos acl list'");
        }
        return details;
    }

    private static String revoke(BrokerClient broker, UserDetails user, AclEntry entry) {
        if (!BrokerUsers.isUser(user)) {
            return user.name() + " keeps " + entry + " until it is removed from the ACL 1.0 file";
        }
        broker.call(new DeleteAcl(user.name(), entry.policy(), entry.resource()));
        return "removed " + entry + " from " + user.name();
    }
}

package io.pharos.admin.internal.declaration;

import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.GroupChange;
import io.pharos.admin.internal.group.GroupRecord;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.broker.GroupConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the declaration of a consumer group. Thread-safe. */
public final class GroupDeclarer {
    private static final Logger LOG = LoggerFactory.getLogger(GroupDeclarer.class);

    private final AdminAccess admin;
    private final AdminClient client;
    private final Scope scope;
    private final String name;
    private final Map<String, String> declared;

    /** A retry limit of 16, and no order, say nothing about an existing group. */
    public GroupDeclarer(
            AdminAccess admin, String name, int maxRetries, boolean ordered, Map<String, String> attributes) {
        this.admin = admin;
        this.name = name;
        client = admin.client();
        scope = admin.scope();
        declared = GroupFields.of(maxRetries, ordered, attributes);
    }

    /** Creates the group, or gives it the values that have changed in the declaration. Throws as the admin's operations do. */
    public void apply() {
        List<Optional<GroupConfig>> found = read();
        if (found.stream().allMatch(Optional::isEmpty)) {
            GroupChange settings = GroupMerge.toChange(declared, Set.of(), new GroupRecord(declared, Map.of()));
            try {
                admin.change(() -> new GroupAdmin(client).create(scope, name, settings));
                return;
            } catch (RuntimeException refused) {
                // A consumer or another instance may have created it meanwhile.
                found = read();
                if (found.stream().allMatch(Optional::isEmpty)) {
                    throw refused;
                }
            }
        }
        update(found);
    }

    private List<Optional<GroupConfig>> read() {
        return admin.query(() -> {
            ResourceNames.checkGroup(name);
            return List.copyOf(Survey.of(
                            client,
                            scope,
                            broker -> Optional.ofNullable(broker.groupsFor(name).get(name)))
                    .value()
                    .values());
        });
    }

    private void update(List<Optional<GroupConfig>> found) {
        GroupMerge merge = merge(GroupMerge.leading(
                declared, found.stream().flatMap(Optional::stream).toList()));
        List<GroupConfig> copies = found.stream()
                .map(copy -> copy.orElseGet(() -> GroupConfig.of(name)))
                .toList();
        GroupChange change = admin.query(() -> merge.changeFor(copies));
        if (!change.isEmpty() || found.contains(Optional.empty())) {
            admin.change(() -> new GroupAdmin(client).update(scope, name, change));
            LOG.info("declaration applied to an existing group group=[{}] change=[{}]", name, change.options());
        } else if (!copies.stream().allMatch(copy -> merge.record().equals(GroupRecord.of(copy)))) {
            // The group is as it should be, so an application that may not change it can start too.
            admin.tryChange(() -> new GroupAdmin(client).update(scope, name, change))
                    .ifPresent(reason -> LOG.info("declaration not recorded group=[{}] reason=[{}]", name, reason));
        }
        warnOfOverrides(merge);
    }

    /**
     * The options of {@code pharos group update} for the order and the attributes that {@link #apply} would give a group; empty
     * if there are none. It needs only the rights of a consumer.
     */
    public String missingDeliveryOptions(GroupConfig group) {
        GroupMerge merge = merge(group);
        Map<String, String> due = admin.query(merge::due);
        due.remove(GroupFields.RETRIES);
        if (due.isEmpty()) {
            warnOfOverrides(merge);
        }
        return GroupMerge.toChange(due, Set.of(), merge.record()).options();
    }

    private void warnOfOverrides(GroupMerge merge) {
        Map<String, String> overridden = admin.query(merge::overridden);
        if (!overridden.isEmpty()) {
            LOG.warn(
                    "group differs from its declaration, and keeps its settings group=[{}] remedy=[change the declaration, or"
                            + " run 'pharos group update {} {}']",
                    name,
                    name,
                    GroupMerge.toChange(overridden, Set.of(), merge.record()).options());
        }
    }

    private GroupMerge merge(GroupConfig group) {
        return new GroupMerge(declared, group, new GroupUsage(client, scope)::of);
    }
}

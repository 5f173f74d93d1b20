package io.pharos.spring.internal;

import io.pharos.admin.AdminFailure;
import io.pharos.admin.Groups;
import io.pharos.admin.internal.declaration.GroupDeclarer;
import io.pharos.client.internal.Namespace;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.spring.DeclaredGroup;
import io.pharos.spring.PharosConnections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Gives a group the settings of a {@link DeclaredGroup}. Thread-safe. */
final class GroupDeclaration {
    private final DeclaredGroup declared;
    private final PharosConnections connections;
    private final String name;
    private final Map<String, String> attributes;

    GroupDeclaration(DeclaredGroup declared, Namespace namespace, PharosConnections connections) {
        this.declared = declared;
        this.connections = connections;
        name = namespace.wrap(declared.name());
        attributes = new TreeMap<>(declared.attributes());
        attributes.computeIfPresent(LaneSettings.OF, (key, base) -> namespace.wrap(base));
    }

    /** Whether it decides which consumer gets which message, so that listeners must not run without it. */
    static boolean changesDelivery(DeclaredGroup group) {
        return group.ordered() || !group.attributes().isEmpty();
    }

    void apply() {
        declarer().apply();
    }

    /** For an application that changes no groups. */
    void verify() {
        String options = missingOptions();
        if (!options.isEmpty()) {
            throw new IllegalStateException("the group [" + name
                    + "] differs from its declaration, and pharos.admin.auto-create is false; change the declaration, or run"
                    + " 'pharos group update " + name + " " + options
                    + "', with 'create' for a group that does not exist yet");
        }
    }

    /** After a failure of {@link #apply}: whether the application must not run yet. */
    boolean isBlocking() {
        try {
            return isMissing() || !missingOptions().isEmpty();
        } catch (AdminFailure unknown) {
            return true;
        }
    }

    /** Unlike the admin's requests, it needs only the rights of a consumer. */
    private String missingOptions() {
        if (!changesDelivery(declared)) {
            return "";
        }
        return connections
                .client(declared.connection())
                .groupSettings(declared.name(), List.of())
                .map(declarer()::missingDeliveryOptions)
                .orElse("");
    }

    /** False if a broker does not say. */
    private boolean isMissing() {
        Groups groups = connections.admin(declared.connection()).groups();
        try {
            // A user's list also lacks the groups that it may not see.
            if (!groups.list().contains(name)) {
                groups.describe(name);
            }
            return false;
        } catch (AdminFailure failure) {
            return failure.reason() == AdminFailure.Reason.NOT_FOUND;
        }
    }

    private GroupDeclarer declarer() {
        return new GroupDeclarer(
                connections.admin(declared.connection()).access(),
                name,
                declared.maxRetries(),
                declared.ordered(),
                attributes);
    }
}

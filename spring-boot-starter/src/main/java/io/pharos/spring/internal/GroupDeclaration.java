package io.pharos.spring.internal;

import io.pharos.admin.AdminFailure;
import io.pharos.admin.Groups;
import io.pharos.client.internal.Namespace;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.spring.DeclaredGroup;
import io.pharos.spring.PharosConnections;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a group the settings of a {@link DeclaredGroup}. Thread-safe. */
final class GroupDeclaration {
    private static final Logger LOG = LoggerFactory.getLogger(GroupDeclaration.class);

    /** A lane has only one of these. */
    private static final Set<String> LANE_RULES = Set.of(LaneSettings.MATCH, LaneSettings.PERCENT);

    private final DeclaredGroup declared;
    private final PharosConnections connections;
    private final String name;
    private final Map<String, String> attributes;

    /** A declaration that has the default says nothing about an existing group's limit. */
    private final boolean setsRetries;

    GroupDeclaration(DeclaredGroup declared, Namespace namespace, PharosConnections connections) {
        this.declared = declared;
        this.connections = connections;
        name = namespace.wrap(declared.name());
        attributes = new TreeMap<>(declared.attributes());
        attributes.computeIfPresent(LaneSettings.OF, (key, base) -> namespace.wrap(base));
        setsRetries = declared.maxRetries() != DeclaredGroup.named(name).maxRetries();
    }

    /** Whether it decides which consumer gets which message, so that listeners must not run without it. */
    static boolean changesDelivery(DeclaredGroup group) {
        return group.ordered() || !group.attributes().isEmpty();
    }

    void apply() {
        try {
            if (declared.ordered()) {
                groups().createOrdered(name, declared.maxRetries(), attributes);
            } else {
                groups().create(name, declared.maxRetries(), attributes);
            }
        } catch (AdminFailure refused) {
            // While a broker group is down, nobody can list the groups, but an update still succeeds.
            if (refused.reason() == AdminFailure.Reason.INVALID_ARGUMENT
                    || !exists().orElse(setsRetries || changesDelivery(declared))) {
                throw refused;
            }
            update();
        }
    }

    private void update() {
        if (!attributes.isEmpty()) {
            groups().updateAttributes(name, attributes, replacedLaneRules());
        }
        if (declared.ordered()) {
            groups().setOrdered(name, true);
        }
        if (setsRetries) {
            groups().setMaxRetries(name, declared.maxRetries());
        }
        LOG.info("declaration applied to an existing group declaration=[{}]", declared);
    }

    private Set<String> replacedLaneRules() {
        if (Collections.disjoint(attributes.keySet(), LANE_RULES)) {
            return Set.of();
        }
        return actual().stream()
                .flatMap(group -> group.attributes().keySet().stream())
                .filter(key -> LANE_RULES.contains(key) && !attributes.containsKey(key))
                .collect(Collectors.toSet());
    }

    /** For an application that changes no groups. */
    void verify() {
        if (deliversOtherwise()) {
            throw new IllegalStateException("the group [" + name
                    + "] differs from its declaration, and pharos.admin.auto-create is false; " + remedy());
        }
    }

    /** After a failure of {@link #apply}: whether the application must not run yet. */
    boolean isBlocking() {
        return exists().equals(Optional.of(false)) || deliversOtherwise();
    }

    private boolean deliversOtherwise() {
        return changesDelivery(declared)
                && actual().filter(group -> (declared.ordered() && !group.consumeMessageOrderly())
                                || !group.attributes().entrySet().containsAll(attributes.entrySet()))
                        .isPresent();
    }

    private String remedy() {
        StringBuilder command =
                new StringBuilder("pharos group update " + name + (declared.ordered() ? " --ordered" : ""));
        attributes.forEach((key, value) ->
                command.append(" --attribute ").append(key).append('=').append(value));
        return "change the declaration, or run '" + command + "', with 'create' for a group that does not exist yet";
    }

    /** Unlike the admin's requests, it needs only the rights of a consumer. */
    private Optional<GroupConfig> actual() {
        return connections.client(declared.connection()).groupSettings(declared.name(), List.of());
    }

    /** Empty if a broker does not say. */
    private Optional<Boolean> exists() {
        try {
            // A user's list also lacks the groups that it may not see.
            if (!groups().list().contains(name)) {
                groups().describe(name);
            }
            return Optional.of(true);
        } catch (AdminFailure failure) {
            return failure.reason() == AdminFailure.Reason.NOT_FOUND ? Optional.of(false) : Optional.empty();
        }
    }

    private Groups groups() {
        return connections.admin(declared.connection()).groups();
    }
}

package io.pharos.broker.state.access;

import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.storage.store.MessageLookup;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.route.Names;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates what a request names into what its sender must be allowed. Thread-safe. */
final class Needs {
    private static final Set<AclAction> SUBSCRIBE = Set.of(AclAction.SUB);

    private final AclResource cluster;
    private final Predicate<String> isGroup;

    Needs(String cluster, Predicate<String> isGroup) {
        this.cluster = AclResource.of(AclResource.Type.CLUSTER, cluster);
        this.isGroup = isGroup;
    }

    static Set<AclAction> actions(Action action, Set<Action> alternatives) {
        return Stream.concat(Stream.of(action), alternatives.stream())
                .map(each -> AclAction.valueOf(each.name()))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(AclAction.class)));
    }

    List<Need> of(List<Resource> resources, Set<AclAction> actions, Set<AclAction> topicActions) {
        List<Need> needs = new ArrayList<>(resources.size());
        for (Resource resource : resources) {
            switch (resource.kind()) {
                case CLUSTER -> needs.add(new Need(cluster, actions));
                case GROUP -> needs.add(new Need(named(AclResource.Type.GROUP, resource.name()), actions));
                case TOPIC -> addTopic(needs, resource.name(), topicActions, resources);
            }
        }
        return needs;
    }

    private void addTopic(List<Need> needs, String topic, Set<AclAction> actions, List<Resource> all) {
        if (!topic.startsWith(Names.RETRY)) {
            needs.add(ofTopic(topic, actions));
            return;
        }
        String suffix = topic.substring(Names.RETRY.length());
        String group = owner(suffix, all);
        Set<AclAction> needed = actions.size() == 1 && actions.contains(AclAction.PUB) ? SUBSCRIBE : actions;
        needs.add(new Need(AclResource.of(AclResource.Type.GROUP, group), needed));
        // GROUP_TOPIC is ambiguous: a_b_c can be the group a_b's, so the group a also needs the topic b_c.
        if (suffix.startsWith(group + "_")) {
            needs.add(
                    ofTopic(Resource.topic(suffix.substring(group.length() + 1)).name(), needed));
        }
    }

    private static Need ofTopic(String topic, Set<AclAction> actions) {
        boolean readsAll = actions.contains(AclAction.SUB)
                && !actions.contains(AclAction.PUB)
                && MessageLookup.holdsOtherTopics(topic);
        return new Need(named(AclResource.Type.TOPIC, readsAll ? Resource.ALL : topic), actions);
    }

    /** The group of a retry topic. That of a pop consumer ends in {@code +TOPIC}, or in the older form in {@code _TOPIC}. */
    private String owner(String suffix, List<Resource> named) {
        if (isGroup.test(suffix)) {
            return suffix;
        }
        int plus = suffix.indexOf('+');
        if (plus >= 0) {
            return suffix.substring(0, plus);
        }
        return named.stream()
                .filter(resource -> resource.kind() == Resource.Kind.GROUP && suffix.startsWith(resource.name() + "_"))
                .map(Resource::name)
                .findFirst()
                .orElse(suffix);
    }

    private static AclResource named(AclResource.Type type, String name) {
        return name.equals(Resource.ALL) ? AclResource.all(type) : AclResource.of(type, name);
    }
}

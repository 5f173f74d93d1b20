package io.pharos.broker.client.session;

import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.Directory;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.route.TopicConfig;
import java.util.Collection;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The topics, groups and subscriptions of this broker, by name. Thread-safe. */
public final class KnownNames implements Directory {
    private final Topics topics;
    private final Groups groups;
    private final Clients clients;
    private final Predicate<String> groupExists;

    public KnownNames(Topics topics, Groups groups, Clients clients, Predicate<String> groupExists) {
        this.groupExists = groupExists;
        this.topics = topics;
        this.groups = groups;
        this.clients = clients;
    }

    @Override
    public @Nullable TopicConfig topic(String topic) {
        return topics.find(topic);
    }

    @Override
    public boolean hasGroup(String group) {
        return groupExists.test(group);
    }

    @Override
    public Collection<String> groups() {
        return groups.all().keySet();
    }

    @Override
    public Set<String> subscribed(String group) {
        ConsumerGroup members = clients.group(group);
        return members == null ? Set.of() : members.subscriptions().keySet();
    }
}

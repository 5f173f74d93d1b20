package io.pharos.app.generated.step;

import io.pharos.admin.internal.access.NameCleanup;
import io.pharos.admin.internal.catchup.Readmission;
import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicPurge;
import io.pharos.app.generated.cluster.Outage;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Topic;
import java.util.Locale;
import java.util.Map;

/** Group b is stopped and removed while a setting, a topic and the user's secret change. It then returns by {@code pharos broker add}. */
public record ReturnAfterAbsence(String topic, Change change) implements Step {
    private static final String BROKER = "b";
    /** No other step depends on it. */
    private static final String SETTING = "dedupMaxIds";

    /** What happens to the topic. */
    public enum Change {
        PURGED,
        DELETED,
        RECREATED,
        ENLARGED
    }

    @Override
    public String sentence() {
        return "Group b is away while a setting and a secret change and " + topic + " is "
                + change.name().toLowerCase(Locale.ROOT) + ", and is added again";
    }

    /** The return of a refused group needs every name server. */
    @Override
    public boolean isPossible(World world) {
        return world.isUp(BROKER)
                && world.areAllUp()
                && world.hasTopic(topic)
                && world.cluster.outage() != Outage.NAME_SERVER;
    }

    @Override
    public void run(World world) {
        // Before the catalog's first change, a master that has just started has yet to learn that the other one follows
        // it.
        CatalogSteps.awaitCatchUp(world);
        long before = world.cluster.stores().master("a").config().number(SETTING);
        String value = Long.toString(before + 1);
        world.cluster.stores().away(BROKER, () -> changeCluster(world, value), () -> admit(world));
        world.reconnect();
        Rule.MEMBERS.expect(
                SETTING, world.cluster.stores().master(BROKER).config().values().get(SETTING), value);
        // A group that later starts with an empty directory has the value of its file.
        World.succeed(new ConfigAdmin(world.admin()).setOnBrokers(Scope.ALL, Map.of(SETTING, Long.toString(before))));
        World.TOPICS.forEach(each -> new ViewSteps.DescribeTopic(each).run(world));
    }

    private void changeCluster(World world, String value) {
        new KeyMoves(world.admin()).retire(BROKER);
        Roster.read(world.admin()).remove(BROKER);
        World.succeed(new ConfigAdmin(world.admin()).setOnBrokers(Scope.ALL, Map.of(SETTING, value)));
        if (world.model.user() != null) {
            new UserSteps.ChangeSecret(0).run(world);
        }
        Topic.Settings settings = world.model.topic(topic).settings();
        switch (change) {
            case ENLARGED -> new TopicSteps.ResizeTopic(topic, settings.queues() + 1).run(world);
            case PURGED -> {
                World.succeed(new TopicPurge(world.admin(), Scope.ALL, topic, null).apply());
                world.model
                        .topic(topic)
                        .queues()
                        .forEach(queue -> world.model.purge(queue, queue.offsetAt(Long.MAX_VALUE)));
            }
            case DELETED, RECREATED -> {
                World.succeed(NameCleanup.deleteTopic(world.admin(), null, topic));
                world.model.deleteTopic(topic);
            }
        }
        if (change == Change.RECREATED) {
            World.succeed(new TopicAdmin(world.admin()).create(Scope.ALL, topic, TopicSteps.optionsOf(settings)));
            world.model.createTopic(topic, settings, world.cluster.running());
        }
    }

    private static void admit(World world) {
        Roster members = Roster.await(
                world.admin(),
                Patience.LONG,
                roster -> roster.isOutdated(BROKER) || roster.registered().contains(BROKER));
        MembershipSteps.add(world, members, Readmission.target(members, BROKER));
        for (Topic each : world.model.topics()) {
            // A consumer group gets no offsets in the topics that a refused broker group has kept.
            if (members.isOutdated(BROKER) && each.brokers().contains(BROKER)) {
                each.extendTo(BROKER, world.model.now());
            } else {
                world.model.extend(each, BROKER);
            }
        }
    }
}

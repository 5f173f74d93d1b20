package io.pharos.app.generated.step;

import io.pharos.admin.internal.access.NameCleanup;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Topic;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.internal.message.TopicType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What operators do with topics, through the code of the command line. */
public final class TopicSteps {
    private TopicSteps() {}

    /** The attributes that stand for a topic's settings. */
    public static Map<String, String> attributesOf(Topic.Settings settings) {
        Map<String, String> attributes = new TreeMap<>();
        if (settings.batched()) {
            attributes.put(TopicType.ATTRIBUTE, TopicType.BATCHED);
        }
        if (settings.dedupMinutes() > 0) {
            attributes.put(Deduplication.WINDOW_ATTRIBUTE, settings.dedupMinutes() + "m");
        }
        if (settings.priority()) {
            attributes.put("message.type", "PRIORITY");
        }
        if (settings.retentionHours() > 0) {
            attributes.put("reserve.time", Integer.toString(settings.retentionHours()));
        }
        return attributes;
    }

    static TopicChange optionsOf(Topic.Settings settings) {
        return new TopicChange(settings.queues(), settings.queues(), null, null, attributesOf(settings));
    }

    /** A change of a topic that exists, while all broker groups run. */
    private interface Change extends Step {
        @Override
        default boolean isPossible(World world) {
            return world.hasTopic(topic()) && world.areAllUp();
        }
    }

    /** {@code pharos topic create}. A broker group that is down gets the topic when it returns. */
    public record CreateTopic(String topic, Topic.Settings settings) implements Step {
        @Override
        public String sentence() {
            return "Create topic " + topic + " with " + settings;
        }

        @Override
        public boolean isPossible(World world) {
            return !world.hasTopic(topic);
        }

        @Override
        public void run(World world) {
            List<Outcome> outcomes = new TopicAdmin(world.admin()).create(Scope.ALL, topic, optionsOf(settings));
            World.succeed(outcomes);
            world.checkMissed(outcomes);
            world.model.createTopic(topic, settings, world.cluster.running());
            if (!world.areAllUp() && outcomes.stream().allMatch(Outcome::ok)) {
                world.awaitedTopics.add(topic);
            }
        }
    }

    /** {@code pharos topic create} for a topic that a broker group lacks. Without options it keeps the topic's settings. */
    public record ExtendTopic(String topic, boolean withOptions) implements Change {
        @Override
        public String sentence() {
            return "Create topic " + topic + " on the other broker group, " + (withOptions ? "with its" : "without")
                    + " options";
        }

        @Override
        public boolean isPossible(World world) {
            return Change.super.isPossible(world)
                    && !world.model.topic(topic).brokers().containsAll(world.cluster.brokers());
        }

        @Override
        public void run(World world) {
            Topic extended = world.model.topic(topic);
            TopicChange options =
                    withOptions ? optionsOf(extended.settings()) : new TopicChange(null, null, null, null, Map.of());
            World.succeed(new TopicAdmin(world.admin()).create(Scope.ALL, topic, options));
            world.cluster.brokers().stream()
                    .filter(broker -> !extended.brokers().contains(broker))
                    .forEach(broker -> world.model.extend(extended, broker));
            new ViewSteps.DescribeTopic(topic).run(world);
        }
    }

    /** {@code pharos topic update --queues}. */
    public record ResizeTopic(String topic, int queues) implements Change {
        @Override
        public String sentence() {
            return "Give topic " + topic + " " + queues + " queues";
        }

        @Override
        public void run(World world) {
            TopicChange change = new TopicChange(queues, queues, null, null, Map.of());
            World.succeed(new TopicAdmin(world.admin()).update(Scope.ALL, topic, change));
            world.model.resize(world.model.topic(topic), queues);
        }
    }

    /** {@code pharos topic update --dedup}. */
    public record SetDedupWindow(String topic, int minutes) implements Change {
        @Override
        public String sentence() {
            return "Set the deduplication window of " + topic + " to " + window();
        }

        private String window() {
            return minutes == 0 ? "off" : minutes + "m";
        }

        @Override
        public void run(World world) {
            TopicChange change =
                    new TopicChange(null, null, null, null, Map.of(Deduplication.WINDOW_ATTRIBUTE, window()));
            World.succeed(new TopicAdmin(world.admin()).update(Scope.ALL, topic, change));
            Topic.Settings old = world.model.topic(topic).settings();
            world.model.topic(topic).change(old.withDedupMinutes(minutes), world.model.now());
        }
    }

    /** {@code pharos topic delete}. It is refused only if a broker group is down that is not known to catch up. */
    public record DeleteTopic(String topic) implements Step {
        @Override
        public String sentence() {
            return "Delete topic " + topic;
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasTopic(topic);
        }

        @Override
        public void run(World world) {
            try {
                World.succeed(NameCleanup.deleteTopic(world.admin(), null, topic));
                world.awaitedTopics.remove(topic);
                world.model.deleteTopic(topic);
            } catch (AdminException refused) {
                Rule.REQUEST.check(!world.areAllUp(), refused::getMessage);
                world.note("refused");
            }
        }
    }
}

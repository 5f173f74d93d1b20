package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.storage.StorageAdmin;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.app.generated.cluster.Settings;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.Queue;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Retention;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Topic;
import io.pharos.protocol.internal.storage.StorageStatus;
import java.util.List;
import java.util.Map;

/** How messages leave the local disk: they expire, or move to tiered storage. */
public final class RetentionSteps {

    /** A topic that no group reads, whose messages fill the segments of the commit log. */
    private static final String FILLER = "filler";

    private static final int FILLER_BYTES = 25_000;

    /** A program ends well before the brokers' own retention of 72 hours. */
    private static final int MAX_MINUTES = 48 * 60;

    private RetentionSteps() {}

    /** Lets the masters expire what is due, and adopts how far they have gone. */
    static void followExpiry(World world, int passedMinutes) {
        Retention retention = new Retention(world.model);
        List<Queue> queues = world.model.topics().stream()
                .flatMap(topic -> topic.queues().stream())
                .filter(queue -> retention.mayExpireBefore(queue) > queue.first()
                        && world.isUp(queue.ref().broker()))
                .toList();
        if (!queues.isEmpty()) {
            world.cluster.expire();
            queues.forEach(queue -> retention.observed(queue, world.tool().firstOffset(queue.ref()), passedMinutes));
        }
    }

    /** {@code pharos topic update --retention}; 0 is the default. Expired messages never return. */
    public record SetRetention(String topic, int hours) implements Step {
        @Override
        public String sentence() {
            return "Give topic " + topic + (hours == 0 ? " the default retention" : " a retention of " + hours + " h");
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasTopic(topic) && world.areAllUp();
        }

        @Override
        public void run(World world) {
            Map<String, String> attribute = Map.of("reserve.time", hours == 0 ? "-1" : Integer.toString(hours));
            World.succeed(new TopicAdmin(world.admin())
                    .update(Scope.ALL, topic, new TopicChange(null, null, null, null, attribute)));
            Topic changed = world.model.topic(topic);
            changed.change(changed.settings().withRetentionHours(hours), world.model.now());
        }
    }

    /** So much time passes that messages can expire. A jump of the clock deletes nothing while the brokers hold it. */
    public record PassLongTime(int minutes, boolean asJump) implements Step {
        @Override
        public String sentence() {
            return asJump
                    ? "The clock jumps by " + minutes + " min, and the brokers follow it only later"
                    : minutes + " min pass";
        }

        @Override
        public boolean isPossible(World world) {
            return world.areAllUp() && world.model.elapsedMinutes() + minutes < MAX_MINUTES;
        }

        @Override
        public void run(World world) {
            if (asJump) {
                holdJumps(world, "86400");
            }
            world.model.advance(Model.minutes(minutes));
            world.settle();
            if (asJump) {
                world.cluster.expire();
                for (Topic topic : world.model.topics()) {
                    topic.queues().stream()
                            .filter(topic::isReadable)
                            .forEach(queue -> Rule.RETENTION.expect(
                                    "the start of " + queue.ref(),
                                    world.tool().firstOffset(queue.ref()),
                                    queue.first()));
                }
                holdJumps(world, "0");
            }
            followExpiry(world, minutes);
        }

        static void holdJumps(World world, String seconds) {
            World.succeed(
                    new ConfigAdmin(world.admin()).setOnBrokers(Scope.ALL, Map.of("clockJumpHoldSeconds", seconds)));
        }
    }

    /** Fills the current segment, uploads the log, deletes the uploaded segments, and verifies the tier. */
    public record MoveToTier(String broker) implements Step {
        @Override
        public String sentence() {
            return "The log of " + broker + " moves to tiered storage";
        }

        @Override
        public boolean isPossible(World world) {
            return world.cluster.has(Settings.TIER) && world.isUp(broker);
        }

        @Override
        public void run(World world) {
            Scope scope = new Scope(null, List.of(broker));
            World.succeed(
                    new TopicAdmin(world.admin()).create(scope, FILLER, new TopicChange(1, 1, null, null, Map.of())));
            for (int i = 0; i < 3; i++) {
                boolean isRefused =
                        world.producer().isTooLarge(new QueueRef(FILLER, broker, 0), FILLER_BYTES, world.model.now());
                Rule.REQUEST.check(!isRefused, () -> "a body of " + FILLER_BYTES + " bytes was refused");
            }
            world.cluster.upload(broker);
            world.tool().deleteExpiredSegments(broker);
            StorageAdmin storage = new StorageAdmin(world.admin());
            World.complete(storage.verify(scope, true))
                    .forEach(found -> Rule.TIER.check(found.isIntact(), found::toString));
            StorageStatus.Tier tier = World.complete(storage.status(scope, null, 1))
                    .get(0)
                    .storage()
                    .tier();
            Rule.TIER.expect("the problem of the tier", tier.problem(), "");
            world.note(tier.tierOnlyMessages() + " messages only in the tier");
        }
    }
}

package io.pharos.app.generated.step;

import io.pharos.app.generated.client.RawPullConsumer;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import java.util.List;

/** The overlap of a rolling deploy: a consumer of the other way asks for a queue, gets nothing, and changes nothing. */
public final class OverlapSteps {
    private static final int GUEST = 9;

    private OverlapSteps() {}

    /** A pop takes a message, and a pull consumer then starts, pulls, commits its start and stops. */
    public record PullBesidePop(String group, QueueRef queue) implements Step.InQueue {
        @Override
        public String sentence() {
            return "Group " + group + " pops from " + queue + ", and a consumer that pulls starts beside it";
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group) && world.isRouted(queue);
        }

        @Override
        public void run(World world) {
            Group reader = world.model.group(group);
            new PopSteps.Popping(world, group, queue, false, true).pop(1, PopSteps.INVISIBLE_MINUTES);
            RawPullConsumer guest = new RawPullConsumer(
                    world.wire(group + GUEST),
                    group,
                    GUEST,
                    reader.application().polling());
            guest.heartbeat(queue.broker(), World.TOPICS);
            guest.seek(queue, 0);
            List<Delivery> pulled = guest.pull(queue, 32).deliveries();
            Rule.HANDOVER.check(pulled.isEmpty(), () -> "it has pulled " + pulled);
            guest.commit(queue);
            guest.stop(List.of(queue.broker()));
            new ViewSteps.DescribeGroup(group).run(world);
        }
    }

    /** A consumer pulls without a commit, and a pop then asks for its queue. */
    public record PopBesidePull(String group, QueueRef queue) implements Step.InQueue {
        @Override
        public String sentence() {
            return "Consumer 1 of " + group + " pulls from " + queue + ", and a consumer that pops starts beside it";
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasGroup(group) && world.isRouted(queue);
        }

        @Override
        public void run(World world) {
            PullSteps.pull(world, world.model.group(group), 1, world.model.queue(queue), 1);
            List<Delivery> popped =
                    world.popConsumer(group, queue.topic(), queue.broker()).pop(queue.id(), 32, 1);
            Rule.HANDOVER.check(popped.isEmpty(), () -> "it has popped " + popped);
        }
    }
}

package io.pharos.app.generated.step;

import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Send;
import java.util.List;

/** What only the producers of priority topics do. Pops check the order. */
public final class PrioritySteps {

    private PrioritySteps() {}

    /** A priority beyond the queues counts as the highest. */
    public record SendWithPriority(QueueRef queue, int priority) implements Step.InQueue {
        @Override
        public String sentence() {
            return "Send to " + topic() + "/" + queue.broker() + " with the priority " + priority;
        }

        @Override
        public boolean isPossible(World world) {
            return world.isRouted(queue)
                    && world.model.topic(topic()).settings().priority();
        }

        @Override
        public void run(World world) {
            int id = Math.min(priority, world.model.topic(topic()).settings().queues() - 1);
            Send send = new Send(
                    new QueueRef(topic(), queue.broker(), id),
                    List.of(world.model.newMessage()),
                    Send.Timing.NOW,
                    0,
                    null);
            world.note(send.messages());
            world.model.sentAnew(send, world.producer().sendWithPriority(send, priority, world.model.now()));
        }
    }
}

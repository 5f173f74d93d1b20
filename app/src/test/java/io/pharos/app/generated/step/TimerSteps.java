package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.message.TimerAdmin;
import io.pharos.app.generated.client.RawProducer;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Send;
import java.util.ArrayList;
import java.util.List;

/** Timers with names. */
public final class TimerSteps {
    private TimerSteps() {}

    /** A timed message under a name that others may have. */
    public record SetTimer(QueueRef queue, String name, int minutes) implements Step.InQueue {
        @Override
        public String sentence() {
            return "Send to " + queue + " with the timer " + name + " of " + minutes + " min";
        }

        @Override
        public boolean isPossible(World world) {
            return world.isRouted(queue);
        }

        @Override
        public void run(World world) {
            Send send = new Send(queue, List.of(world.model.newMessage()), Send.Timing.TIMED, minutes, null);
            RawProducer.Named response = world.producer().sendNamed(send, name, world.model.now());
            world.note(send.messages());
            world.model.sentNamed(send, response.receipt(), name, response.replaced());
        }
    }

    /** {@code pharos timer cancel}, for a name that may not be pending. */
    public record CancelByName(String topic, String name) implements Step {
        @Override
        public String sentence() {
            return "Cancel the timer " + name + " of " + topic;
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasTopic(topic) && world.areAllUp();
        }

        @Override
        public void run(World world) {
            boolean wasPending = World.complete(new TimerAdmin(world.admin()).cancel(Scope.ALL, topic, name));
            world.model.deferred().cancelled(world.model.topic(topic), name, wasPending);
        }
    }

    /** {@code pharos timer list}, through all pages. */
    public record ListTimerNames(String topic, int pageSize) implements Step {
        @Override
        public String sentence() {
            return "List the timers of " + topic + " in pages of " + pageSize;
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasTopic(topic) && world.areAllUp();
        }

        @Override
        public void run(World world) {
            List<String> expected = world.model.deferred().timersOf(world.model.topic(topic)).stream()
                    .map(timer ->
                            timer.timerName() + " on " + timer.send().queue().broker())
                    .sorted()
                    .toList();
            world.eventually(() -> Rule.TIMER_NAME.expect("the pending timers", listed(world), expected));
        }

        private List<String> listed(World world) {
            List<String> timers = new ArrayList<>();
            String cursor = null;
            do {
                TimerAdmin.Page page = World.complete(new TimerAdmin(world.admin())
                        .list(Scope.ALL, new TimerAdmin.Filter(topic, null, null, null), pageSize, cursor));
                page.timers().forEach(timer -> timers.add(timer.name() + " on " + timer.broker()));
                cursor = page.nextCursor();
            } while (cursor != null);
            return timers.stream().sorted().toList();
        }
    }
}

package io.pharos.app.generated.step;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Quotas so high that no step exceeds them. They follow the real time, so the model does not know their delays. */
public final class QuotaSteps {

    private static final long BYTES_PER_SECOND = 500_000;
    private static final long MESSAGES_PER_SECOND = 100_000;

    /** Above {@code maxMessageSize}, and eight seconds of a topic's quota. */
    private static final int OVERSIZED_BYTES = 4_000_000;

    private QuotaSteps() {}

    /** {@code pharos quota set} for a topic's sends and a group's deliveries. */
    public record SetQuotas(String group, String topic) implements Step {
        @Override
        public String sentence() {
            return "Give " + topic + " and " + group + " a quota";
        }

        @Override
        public boolean isPossible(World world) {
            return world.hasTopic(topic) && world.hasGroup(group);
        }

        @Override
        public void run(World world) {
            world.runOnAll(() -> new QuotaAdmin(world.admin())
                    .set(Scope.ALL, new Quota(QuotaSubject.topic(topic), Map.of(Limit.BYTES_IN, BYTES_PER_SECOND))));
            world.runOnAll(() -> new QuotaAdmin(world.admin())
                    .set(
                            Scope.ALL,
                            new Quota(QuotaSubject.group(group), Map.of(Limit.MESSAGES_OUT, MESSAGES_PER_SECOND))));
            world.model.quotas().addAll(List.of("Topic:" + topic, "Group:" + group));
        }
    }

    /** {@code pharos quota delete}. */
    public record DeleteTopicQuota(String topic) implements Step {
        @Override
        public String sentence() {
            return "Delete the quota of " + topic;
        }

        @Override
        public boolean isPossible(World world) {
            return world.model.quotas().contains("Topic:" + topic);
        }

        @Override
        public void run(World world) {
            world.runOnAll(() -> new QuotaAdmin(world.admin()).delete(Scope.ALL, QuotaSubject.topic(topic), Set.of()));
            world.model.quotas().remove("Topic:" + topic);
        }
    }

    /** {@code pharos quota list}. */
    public record ShowQuotas() implements ViewSteps.View {
        @Override
        public String sentence() {
            return "List the quotas";
        }

        @Override
        public void check(World world) {
            Rule.QUOTA.expect(
                    "the quotas",
                    World.complete(new QuotaAdmin(world.admin()).list(Scope.ALL)).stream()
                            .map(entry -> entry.kind() + ":" + entry.name())
                            .sorted()
                            .toList(),
                    world.model.quotas().stream()
                            .map(name -> name.toLowerCase(Locale.ROOT))
                            .toList());
        }
    }

    /** A refused send has no effect, not even on a quota. */
    public record SendOversized(QueueRef queue) implements Step.InQueue {
        @Override
        public String sentence() {
            return "Send a message above the size limit to " + queue;
        }

        @Override
        public boolean isPossible(World world) {
            return world.isRouted(queue);
        }

        @Override
        public void run(World world) {
            Rule.SEND.check(
                    world.producer().isTooLarge(queue, OVERSIZED_BYTES, world.model.now()), () -> "it was accepted");
        }
    }
}

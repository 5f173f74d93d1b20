package io.pharos.admin.internal.cluster;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.route.TopicConfig;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The part of a {@link ChangePlan} for one server.
 *
 * @param action makes the change, and returns what it did; empty to report no outcome
 * @param effect reads the change back
 * @param isDeletion whether a client may undo the effect at once, by creating a topic or group automatically
 * @param routes the topics that the name servers must list on this broker afterwards
 * @param protectedAs if the step gives this broker its first topics, the brokers whose protection it must have
 */
public record Step(
        Supplier<String> action,
        BooleanSupplier effect,
        boolean isDeletion,
        Supplier<Collection<TopicConfig>> routes,
        List<BrokerClient> protectedAs) {

    /** A step whose response is its proof. That suits an effect that cannot be read, or that consumers change at once. */
    public static Step of(Supplier<String> action) {
        return new Step(action, () -> true, false, List::of, List.of());
    }

    /** A step of one request. */
    public static Step call(BrokerClient broker, Request request, String done) {
        return of(() -> {
            broker.call(request);
            return done;
        });
    }

    public Step verifiedBy(BooleanSupplier check) {
        return new Step(action, check, false, routes, protectedAs);
    }

    public Step verifiedGone(BooleanSupplier isGone) {
        return new Step(action, isGone, true, routes, protectedAs);
    }

    public Step routing(Supplier<Collection<TopicConfig>> topics) {
        return new Step(action, effect, isDeletion, topics, protectedAs);
    }

    public Step requiringProtectionOf(List<BrokerClient> others) {
        return new Step(action, effect, isDeletion, routes, others);
    }
}

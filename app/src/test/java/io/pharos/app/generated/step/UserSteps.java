package io.pharos.app.generated.step;

import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.app.generated.client.RawPopConsumer;
import io.pharos.app.generated.client.RawProducer;
import io.pharos.app.generated.client.Wire;
import io.pharos.app.generated.cluster.Settings;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Send;
import io.pharos.app.generated.model.User;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.CheckAccess;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** What operators do with a user and its rights, and what that user then may do. All other steps run as a super user. */
public final class UserSteps {

    private static final String USER = "shop";

    private UserSteps() {}

    private static AccessAdmin admin(World world) {
        return new AccessAdmin(world.admin());
    }

    private static String newSecret(World world) {
        return "secret-" + world.model.now();
    }

    /** Checks that a request of the user is served exactly if it has the rights. */
    private static void attempt(World world, boolean withPreviousSecret, boolean hasRights, Consumer<Wire> request) {
        User user = world.model.user();
        boolean isAllowed = hasRights && user.isAuthenticated(withPreviousSecret, world.model.now());
        Wire wire = world.wire(USER);
        wire.signAs(USER, user.secret(withPreviousSecret));
        try {
            request.accept(wire);
            Rule.RIGHTS.check(isAllowed, () -> "the request was served");
        } catch (Wire.Denied denied) {
            world.note("denied");
            Rule.RIGHTS.check(!isAllowed, denied::getMessage);
            // A connection with many wrong signatures would be slowed down.
            wire.disconnect();
        }
    }

    private static String who(boolean withPreviousSecret) {
        return "User " + USER + (withPreviousSecret ? ", with its previous secret," : "");
    }

    /** A step that needs only the user. */
    private interface WithUser extends Step {
        @Override
        default boolean isPossible(World world) {
            return world.model.user() != null;
        }
    }

    /** {@code pharos user create}, after {@code pharos user delete} if it exists. */
    public record CreateUser() implements Step {
        @Override
        public String sentence() {
            return "Create a new user " + USER;
        }

        @Override
        public boolean isPossible(World world) {
            return world.cluster.has(Settings.USERS);
        }

        @Override
        public void run(World world) {
            if (world.model.user() != null) {
                world.runOnAll(() -> admin(world).delete(Scope.ALL, USER));
            }
            String secret = newSecret(world);
            world.runOnAll(() -> admin(world).create(Scope.ALL, USER, secret, false));
            world.model.createUser(secret);
        }
    }

    /** {@code pharos user update --enable} or {@code --disable}. */
    public record EnableUser(boolean enabled) implements WithUser {
        @Override
        public String sentence() {
            return (enabled ? "Enable" : "Disable") + " user " + USER;
        }

        @Override
        public void run(World world) {
            world.runOnAll(() -> admin(world).update(Scope.ALL, USER, null, enabled));
            world.model.user().setEnabled(enabled);
        }
    }

    /** {@code pharos user rotate}. */
    public record ChangeSecret(int overlapMinutes) implements WithUser {
        @Override
        public String sentence() {
            return "Rotate the secret of " + USER + " with an overlap of " + overlapMinutes + " min";
        }

        @Override
        public void run(World world) {
            String secret = newSecret(world);
            world.runOnAll(() -> admin(world).rotate(Scope.ALL, USER, secret, Duration.ofMinutes(overlapMinutes)));
            world.model.user().rotate(secret, world.model.now() + Model.minutes(overlapMinutes));
        }
    }

    /** {@code pharos acl grant} or {@code pharos acl deny}. */
    public record Grant(String resource, String action, boolean allow) implements WithUser {
        @Override
        public String sentence() {
            return (allow ? "Grant " : "Deny ") + USER + " " + action + " on " + resource;
        }

        @Override
        public void run(World world) {
            AclEntry entry = new AclEntry(
                    AclEntry.Policy.CUSTOM,
                    AclResource.parse(resource),
                    Set.of(AclAction.parse(action)),
                    List.of(),
                    allow);
            world.runOnAll(() -> admin(world).put(Scope.ALL, USER, List.of(entry)));
            world.model.user().put(resource, action, allow);
        }
    }

    /** {@code pharos acl revoke}. */
    public record Revoke(int age) implements Step {
        @Override
        public String sentence() {
            return "Revoke entry " + age + " of " + USER;
        }

        @Override
        public boolean isPossible(World world) {
            return world.model.user() != null && !world.model.user().resources().isEmpty();
        }

        @Override
        public void run(World world) {
            String resource = Picks.pick(List.copyOf(world.model.user().resources()), age);
            world.note(resource);
            world.runOnAll(
                    () -> admin(world).revoke(Scope.ALL, USER, AclEntry.Policy.CUSTOM, AclResource.parse(resource)));
            world.model.user().revoke(resource);
        }
    }

    /** A send needs {@code Pub} on its topic. A denied one stores nothing. */
    public record SendAsUser(QueueRef queue, boolean withPreviousSecret) implements Step.InQueue {
        @Override
        public String sentence() {
            return who(withPreviousSecret) + " sends to " + queue;
        }

        @Override
        public boolean isPossible(World world) {
            return world.model.user() != null && world.isRouted(queue);
        }

        @Override
        public void run(World world) {
            Send send = new Send(queue, List.of(world.model.newMessage()), Send.Timing.NOW, 0, null);
            attempt(
                    world,
                    withPreviousSecret,
                    world.model.user().may("Pub", "Topic:" + topic()),
                    wire -> world.model.sent(send, new RawProducer(wire).send(send, world.model.now())));
        }
    }

    /** Reading for a group needs {@code Sub} on the topic and on the group. */
    public record PeekAsUser(String group, QueueRef queue, boolean withPreviousSecret) implements Step.InQueue {
        @Override
        public String sentence() {
            return who(withPreviousSecret) + " peeks at " + queue + " for " + group;
        }

        @Override
        public boolean isPossible(World world) {
            return world.model.user() != null && world.hasGroup(group) && world.isRouted(queue);
        }

        @Override
        public void run(World world) {
            User user = world.model.user();
            attempt(
                    world,
                    withPreviousSecret,
                    user.may("Sub", "Topic:" + topic()) && user.may("Sub", "Group:" + group),
                    wire -> new RawPopConsumer(wire, group, topic(), queue.broker()).peek(queue.id()));
        }
    }

    /** {@code pharos user list} and {@code pharos acl check}. */
    public record ShowRights(String topic) implements ViewSteps.View {
        @Override
        public String sentence() {
            return "List the entries of " + USER + ", and check its rights on " + topic;
        }

        @Override
        public boolean isPossible(World world) {
            return world.model.user() != null;
        }

        @Override
        public void check(World world) {
            User expected = world.model.user();
            AccessAdmin.User listed = World.complete(admin(world).users(Scope.ALL)).stream()
                    .filter(user -> user.name().equals(USER))
                    .findFirst()
                    .orElseThrow(() -> Rule.RIGHTS.broken("the list lacks " + USER));
            Rule.RIGHTS.expect("whether it is enabled", listed.enabled(), expected.isEnabled());
            Rule.RIGHTS.expect(
                    "its entries",
                    listed.entries().stream().map(AccessAdmin.Entry::resource).collect(Collectors.toSet()),
                    expected.resources());
            for (String action : List.of("Pub", "Sub")) {
                CheckAccess request = new CheckAccess(
                        USER, AclAction.parse(action), AclResource.parse("Topic:" + topic), "127.0.0.1");
                World.complete(admin(world).check(Scope.ALL, request))
                        .forEach(decision -> Rule.RIGHTS.expect(
                                "the check of " + action, decision.allowed(), expected.may(action, "Topic:" + topic)));
            }
        }
    }
}

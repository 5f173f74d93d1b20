package io.pharos.console.api;

import io.javalin.http.HandlerType;
import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.access.AccessAdmin.User;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.console.http.ApiException;
import io.pharos.console.http.ApiRoutes;
import io.pharos.console.http.Input;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.CheckAccess;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The brokers' users and their rights. The brokers decide each request by the console's credential. A secret only travels
 * from the browser to the brokers, and no response has one.
 */
final class UserApi {
    private static final String USERS = "/api/users";
    private static final String USER = USERS + "/{user}";
    private static final int MAX_OVERLAP_MINUTES = 30 * 24 * 60;

    private final AdminClient client;
    private final AccessAdmin reader;
    private final AccessAdmin writer;

    /** A row of the list. A user on which groups differ has several. */
    record Summary(String name, boolean superUser, boolean enabled, String source, int entries, List<String> brokers) {
        static Summary of(User user) {
            return new Summary(
                    user.name(),
                    user.superUser(),
                    user.enabled(),
                    user.source(),
                    user.entries().size(),
                    user.brokers());
        }
    }

    UserApi(AdminClient reader, AdminClient writer) {
        client = reader;
        this.reader = new AccessAdmin(reader);
        this.writer = new AccessAdmin(writer);
    }

    void register(ApiRoutes routes) {
        routes.read(USERS, this::list);
        routes.read(USER, this::describe);
        routes.read(USER + "/check", this::check);
        routes.read("/api/denials", this::denials);
        routes.change(HandlerType.POST, USERS, this::create);
        routes.change(HandlerType.PATCH, USER, this::update);
        routes.change(
                HandlerType.DELETE, USER, input -> writer.delete(scope(input.allow("cluster")), input.path("user")));
        routes.change(HandlerType.PUT, USER + "/secret", this::rotate);
        routes.change(HandlerType.POST, USER + "/entries", this::grant);
        routes.change(HandlerType.DELETE, USER + "/entries", this::revoke);
    }

    private Object list(Input input) {
        input.allow("q", "offset", "limit", "sort", "reverse");
        Partial<List<User>> found = reader.users(Scope.ALL);
        List<User> sorted = new Ordering<User>()
                .byText("name", User::name)
                .byText("source", User::source)
                .byNumber("entries", user -> user.entries().size())
                .apply(input, found.value());
        Listing<User> listing = Listing.of(input, sorted, User::name);
        return listing.report(
                "users", new Partial<>(listing.page().stream().map(Summary::of).toList(), found.failures()));
    }

    private Object describe(Input input) {
        String name = input.allow().path("user");
        Partial<List<User>> found = reader.users(Scope.ALL)
                .map(all ->
                        all.stream().filter(user -> user.name().equals(name)).toList());
        if (found.value().isEmpty()) {
            found.requireComplete();
            throw new ApiException(404, null, "user '" + Quoted.bounded(name) + "' does not exist");
        }
        List<String> unenforced = Survey.of(
                        client,
                        Scope.ALL,
                        broker -> broker.runtime().stats().values().getOrDefault(RuntimeKeys.ACCESS_MODE, "enforced"))
                .value()
                .entrySet()
                .stream()
                .filter(mode -> !mode.getValue().equals("enforced"))
                .map(mode -> mode.getKey().name())
                .toList();
        return Map.of("variants", found.value(), "unenforced", unenforced, "failures", found.failures());
    }

    private Object check(Input input) {
        input.allow("action", "resource", "sourceIp");
        AclAction action = parse("action", () -> AclAction.parse(input.required("action")));
        return ApiRoutes.report(
                "decisions",
                reader.check(
                        Scope.ALL,
                        new CheckAccess(input.path("user"), action, resource(input), input.text("sourceIp"))));
    }

    private Object denials(Input input) {
        input.allow("q", "offset", "limit", "sort", "reverse");
        Partial<List<AccessAdmin.Denial>> found = reader.denials(Scope.ALL);
        List<AccessAdmin.Denial> sorted = new Ordering<AccessAdmin.Denial>()
                .byNumber("last", denial -> denial.last().toEpochMilli())
                .byText("user", AccessAdmin.Denial::user)
                .byText("resource", AccessAdmin.Denial::resource)
                .byNumber("count", AccessAdmin.Denial::count)
                .apply(input, found.value());
        Listing<AccessAdmin.Denial> listing =
                Listing.of(input, sorted, denial -> denial.user() + " " + denial.resource());
        return listing.report("denials", new Partial<>(listing.page(), found.failures()));
    }

    private List<Outcome> create(Input input) {
        input.allow("name", "secret", "superUser", "cluster");
        return writer.create(scope(input), input.required("name"), input.required("secret"), input.flag("superUser"));
    }

    private List<Outcome> update(Input input) {
        input.allow("superUser", "enabled", "cluster");
        if (!input.has("superUser") && !input.has("enabled")) {
            throw new ApiException(400, null, "give at least one setting to change");
        }
        return writer.update(
                scope(input), input.path("user"), optionalFlag(input, "superUser"), optionalFlag(input, "enabled"));
    }

    private List<Outcome> rotate(Input input) {
        input.allow("secret", "overlapMinutes", "cluster");
        Duration overlap = Duration.ofMinutes(input.integer("overlapMinutes", 0, MAX_OVERLAP_MINUTES, 0));
        return writer.rotate(scope(input), input.path("user"), input.required("secret"), overlap);
    }

    private List<Outcome> grant(Input input) {
        input.allow("resource", "actions", "sourceIps", "deny", "policy", "replace", "cluster");
        AclResource resource = resource(input);
        AclEntry.Policy policy = policy(input);
        AclEntry entry = parse(
                "actions",
                () -> new AclEntry(
                        policy,
                        resource,
                        input.list("actions").stream().map(AclAction::parse).collect(Collectors.toSet()),
                        input.list("sourceIps"),
                        !input.flag("deny")));
        if (input.has("replace") && !input.flag("replace")) {
            List<AclEntry> replaced = writer.replacedBy(scope(input), input.path("user"), List.of(entry));
            if (!replaced.isEmpty()) {
                throw new ApiException(
                        409,
                        "replace",
                        "this would replace " + replaced + ", because a user has one entry for a resource");
            }
        }
        return writer.put(scope(input), input.path("user"), List.of(entry));
    }

    private List<Outcome> revoke(Input input) {
        input.allow("resource", "policy", "cluster");
        return writer.revoke(scope(input), input.path("user"), policy(input), resource(input));
    }

    private static AclResource resource(Input input) {
        return parse("resource", () -> AclResource.parse(input.required("resource")));
    }

    private static AclEntry.Policy policy(Input input) {
        return parse("policy", () -> AclEntry.Policy.parse(input.text("policy")));
    }

    private static <T> T parse(String field, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException invalid) {
            throw ApiException.invalid(field, String.valueOf(invalid.getMessage()));
        }
    }

    private static @Nullable Boolean optionalFlag(Input input, String name) {
        return input.has(name) ? Boolean.valueOf(input.flag(name)) : null;
    }

    private static Scope scope(Input input) {
        return new Scope(input.text("cluster"), List.of());
    }
}

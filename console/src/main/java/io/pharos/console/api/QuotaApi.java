package io.pharos.console.api;

import io.javalin.http.HandlerType;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.console.http.ApiException;
import io.pharos.console.http.ApiRoutes;
import io.pharos.console.http.Input;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The quotas of users, topics and consumer groups. */
final class QuotaApi {
    private static final String PATH = "/api/quotas";

    private final QuotaAdmin reader;
    private final QuotaAdmin writer;

    QuotaApi(AdminClient reader, AdminClient writer) {
        this.reader = new QuotaAdmin(reader);
        this.writer = new QuotaAdmin(writer);
    }

    void register(ApiRoutes routes) {
        routes.read(PATH, this::list);
        routes.change(HandlerType.PUT, PATH, this::replace);
        routes.change(
                HandlerType.DELETE,
                PATH,
                input -> writer.delete(scope(input.allow("kind", "name", "cluster")), subject(input), Set.of()));
    }

    private Object list(Input input) {
        input.allow("q", "offset", "limit", "sort", "reverse");
        Partial<List<QuotaAdmin.Entry>> found = reader.list(Scope.ALL);
        List<QuotaAdmin.Entry> sorted = new Ordering<QuotaAdmin.Entry>()
                .asGiven("kind")
                .byText("name", QuotaAdmin.Entry::name)
                .apply(input, found.value());
        Listing<QuotaAdmin.Entry> listing = Listing.of(input, sorted, QuotaAdmin.Entry::name);
        return listing.report("quotas", new Partial<>(listing.page(), found.failures()));
    }

    /** Sets the given limits first, so that the subject is never without them, and then removes the others. */
    private List<Outcome> replace(Input input) {
        input.allow(Stream.concat(
                        Stream.of("kind", "name", "cluster"),
                        Stream.of(Limit.values()).map(Limit::key))
                .toArray(String[]::new));
        Quota quota = new Quota(subject(input), Map.of());
        for (Limit limit : Limit.values()) {
            String text = input.text(limit.key());
            if (text != null) {
                Quota before = quota;
                quota = Input.at(
                        limit.key(),
                        () -> QuotaAdmin.validated(() -> before.with(Map.of(limit, QuotaAdmin.parseAmount(text)))));
            }
        }
        List<Outcome> outcomes = ApiException.requireSuccess(writer.set(scope(input), quota), null);
        Set<Limit> others = Limit.allOf(quota.subject().kind());
        others.removeAll(quota.limits().keySet());
        if (!others.isEmpty()) {
            ApiException.requireSuccess(writer.delete(scope(input), quota.subject(), others), null);
        }
        return outcomes;
    }

    private static QuotaSubject subject(Input input) {
        QuotaSubject.Kind kind =
                Input.at("kind", () -> QuotaAdmin.validated(() -> QuotaSubject.Kind.of(input.required("kind"))));
        return Input.at("name", () -> QuotaAdmin.validated(() -> new QuotaSubject(kind, input.required("name"))));
    }

    private static Scope scope(Input input) {
        return new Scope(input.text("cluster"), List.of());
    }
}

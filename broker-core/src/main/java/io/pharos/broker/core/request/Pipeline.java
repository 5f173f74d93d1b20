package io.pharos.broker.core.request;

import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Gate;
import io.pharos.remoting.Interceptor;
import io.pharos.remoting.RequestTable;
import io.pharos.server.access.AccessRules;
import io.pharos.server.access.Plane;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds the one path of all requests, whether they come by remoting, by gRPC or from another replica: authenticate,
 * decode, the {@link Stage}s, and the handler. A stage without a step for a request costs it nothing. Not thread-safe.
 */
public final class Pipeline {
    private final AccessRules access;
    private final RequestTable.Builder table = RequestTable.builder();
    private final Map<Integer, RequestDescriptor<?>> descriptors = new TreeMap<>();
    private final List<Step> steps = new ArrayList<>();

    private BiFunction<RequestDescriptor<?>, @Nullable Gate, @Nullable Gate> users = (descriptor, plane) -> plane;

    private volatile @Nullable RequestTable afterCatalog;

    private record Step(Stage stage, Function<RequestDescriptor<?>, @Nullable Interceptor> interceptors) {}

    public Pipeline(AccessRules access) {
        this.access = access;
    }

    /** The table for handlers. Interceptors that are added to it run after all stages. */
    public RequestTable.Builder handlers() {
        return table;
    }

    public void describe(RequestDescriptor<?> descriptor) {
        if (descriptors.putIfAbsent(descriptor.spec().code(), descriptor) != null) {
            throw new IllegalStateException(
                    "two descriptors for " + descriptor.spec().name());
        }
    }

    /** By request code. */
    public Collection<RequestDescriptor<?>> descriptors() {
        return List.copyOf(descriptors.values());
    }

    /** Sets the function that gives a request's whole gate, from the gate of its plane. */
    public void authenticateBy(BiFunction<RequestDescriptor<?>, @Nullable Gate, @Nullable Gate> gates) {
        users = gates;
    }

    public void add(Stage stage, Function<RequestDescriptor<?>, @Nullable Interceptor> interceptors) {
        steps.add(new Step(stage, interceptors));
    }

    /** To be called once. Throws {@link IllegalStateException} unless each handler has a descriptor, and the reverse. */
    public RequestTable build() {
        Set<Integer> handled = table.build().codes();
        if (!handled.equals(descriptors.keySet())) {
            throw new IllegalStateException("requests without a descriptor: " + missing(handled, descriptors.keySet())
                    + ", descriptors without a handler: " + missing(descriptors.keySet(), handled));
        }
        intercept(stage -> stage.compareTo(Stage.CATALOG) > 0);
        afterCatalog = table.build();
        intercept(stage -> stage.compareTo(Stage.CATALOG) <= 0);
        for (RequestDescriptor<?> descriptor : descriptors.values()) {
            if (!descriptor.rateLimited()) {
                table.beyondRates(descriptor.spec());
            }
        }
        return table.behind(spec -> {
                    RequestDescriptor<?> descriptor = Objects.requireNonNull(descriptors.get(spec.code()));
                    return users.apply(descriptor, planeGate(descriptor));
                })
                .build();
    }

    private void intercept(Predicate<Stage> stages) {
        List<Step> ordered = steps.stream()
                .filter(step -> stages.test(step.stage))
                .sorted(Comparator.comparing(Step::stage))
                .toList();
        for (RequestDescriptor<?> descriptor : descriptors.values()) {
            // The interceptor that is added last runs first.
            for (int i = ordered.size() - 1; i >= 0; i--) {
                Interceptor interceptor = ordered.get(i).interceptors.apply(descriptor);
                if (interceptor != null) {
                    table.intercept(descriptor.spec().code(), interceptor);
                }
            }
        }
    }

    /** Serves a request on the calling thread, from the stage after {@link Stage#CATALOG} on. Thread-safe once the pipeline is built. */
    public CompletionStage<Reply> serveAfterCatalog(Request request, Exchange exchange) {
        return Objects.requireNonNull(afterCatalog, "built pipeline").handle(request, exchange);
    }

    private static List<Integer> missing(Set<Integer> codes, Set<Integer> in) {
        return codes.stream().filter(code -> !in.contains(code)).sorted().toList();
    }

    private @Nullable Gate planeGate(RequestDescriptor<?> descriptor) {
        Gate gate = access.gate(descriptor.spec(), descriptor.plane());
        BooleanSupplier open = descriptor.openToClients();
        if (gate == null || open == null) {
            return gate;
        }
        return (connection, command) -> {
            boolean asClient = open.getAsBoolean()
                    && !access.admits(descriptor.plane(), connection, command)
                    && access.admits(Plane.CLIENT, connection, command);
            return asClient ? null : gate.check(connection, command);
        };
    }
}

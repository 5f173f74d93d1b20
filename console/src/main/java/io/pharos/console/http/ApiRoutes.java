package io.pharos.console.http;

import io.javalin.http.HandlerType;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** The API's handlers for one credential. A {@link Router} serves them. Filled by one thread, and then only read. */
public final class ApiRoutes {
    final Map<Route, Function<Input, Object>> reads = new LinkedHashMap<>();
    final Map<Route, Function<Input, List<Outcome>>> changes = new LinkedHashMap<>();
    Runnable afterChange = () -> {};
    Supplier<List<Outcome>> missing = List::of;

    record Route(HandlerType method, String path) {}

    /** The response has the value under {@code name}, and the servers that did not respond under {@code failures}. */
    public static Map<String, Object> report(String name, Partial<?> result) {
        return Map.of(name, result.value(), "failures", result.failures());
    }

    public void read(String path, Function<Input, Object> handler) {
        reads.put(new Route(HandlerType.GET, path), handler);
    }

    /** A read whose fields are too large for a URL. */
    public void readByPost(String path, Function<Input, Object> handler) {
        reads.put(new Route(HandlerType.POST, path), handler);
    }

    /** The response has the handler's outcomes. Its status is 409 if any of them is a failure. */
    public void change(HandlerType method, String path, Function<Input, List<Outcome>> handler) {
        changes.put(new Route(method, path), handler);
    }

    /** Replaces the handlers of all paths with a prefix by a refusal. */
    public void forbid(String prefix, String reason) {
        reads.replaceAll((route, handler) -> route.path.startsWith(prefix) ? refusal(reason) : handler);
        changes.replaceAll((route, handler) -> route.path.startsWith(prefix) ? refusal(reason) : handler);
    }

    private static <T> Function<Input, T> refusal(String reason) {
        return input -> {
            throw new ApiException(403, null, reason);
        };
    }

    /** Runs after every change, also a failed one, which may have reached some servers. */
    public void afterChange(Runnable listener) {
        afterChange = listener;
    }

    /** Names the servers that no handler can find: in the {@code failures} of reads, and as {@code missing} after changes. */
    public void reportMissing(Supplier<List<Outcome>> servers) {
        missing = servers;
    }
}

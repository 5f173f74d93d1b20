package io.pharos.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.pharos.broker.state.group.Groups;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.route.Names;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the path of a request names.
 *
 * @param group valid; empty if the operation has none
 * @param topic valid; empty if the operation has none
 */
record RequestPath(Operation operation, String group, String topic) {
    private static final Map<Operation, List<String>> TEMPLATES = Stream.of(Operation.values())
            .collect(Collectors.toMap(operation -> operation, operation -> segmentsOf(operation.path())));

    /** What a client puts before the path if it believes that it calls a proxy. */
    private static final Pattern AUTHORITY = Pattern.compile("^https?://[^/]*");

    /** The defaults of load balancers and probes. */
    private static final List<String> OTHER_HEALTH_PATHS = List.of("/", "/readyz");

    /** Throws a {@link Problem} unless the URI is that of an operation. */
    static RequestPath parse(String uri) {
        String path = uri.startsWith("/") ? uri : AUTHORITY.matcher(uri).replaceFirst("");
        if (OTHER_HEALTH_PATHS.contains(path)) {
            return new RequestPath(Operation.HEALTH, "", "");
        }
        if (path.contains("?")) {
            throw ProblemCode.INVALID_REQUEST.because(
                    "the API has no query parameters; put the options into the JSON body, or for a send into headers");
        }
        List<String> segments = segmentsOf(path);
        for (Map.Entry<Operation, List<String>> template : TEMPLATES.entrySet()) {
            List<String> parts = template.getValue();
            if (matches(parts, segments)) {
                return new RequestPath(
                        template.getKey(),
                        nameAt(parts.indexOf("{group}"), segments, Groups::faultOf),
                        nameAt(parts.indexOf("{topic}"), segments, Names::topicProblem));
            }
        }
        throw ProblemCode.UNKNOWN_PATH.because("[" + Quoted.bounded(path) + "] is none of "
                + Stream.of(Operation.values()).map(Operation::path).collect(Collectors.joining(", ")));
    }

    private static List<String> segmentsOf(String path) {
        return Arrays.asList(path.split("/", -1));
    }

    private static boolean matches(List<String> template, List<String> segments) {
        boolean matches = template.size() == segments.size();
        for (int i = template.size() - 1; matches && i >= 0; i--) {
            matches = template.get(i).startsWith("{") || template.get(i).equals(segments.get(i));
        }
        return matches;
    }

    private static String nameAt(int index, List<String> segments, Function<String, @Nullable String> problemOf) {
        if (index < 0) {
            return "";
        }
        String name;
        try {
            name = QueryStringDecoder.decodeComponent(segments.get(index).replace("+", "%2B"));
        } catch (IllegalArgumentException malformed) {
            throw ProblemCode.INVALID_REQUEST.because("[" + Quoted.bounded(segments.get(index))
                    + "] is not percent-encoded; write each % of a name as %25, as in %25DLQ%25workers");
        }
        String problem = problemOf.apply(name);
        if (problem != null) {
            throw ProblemCode.INVALID_REQUEST.because(problem);
        }
        return name;
    }
}

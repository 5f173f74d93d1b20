package io.pharos.protocol.internal.keys;

import io.pharos.protocol.frame.ExtFields;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Whether a consumer accepts <em>runs</em>: several messages of one key in one response, which it must process and acknowledge
 * one after the other. Apache RocketMQ ignores the field, and delivers no runs.
 */
public enum KeyRuns {
    /** It may process the messages of a response in parallel. */
    NEVER,
    /** Its application decides how they are processed, and says so with {@link PopMode#MAX_RUN}. */
    IF_GROUP_ALLOWS,
    /** It finds the runs in the response, and keeps their order. */
    ALWAYS;

    /** The field in a request, and in its response. */
    public static final String FIELD = "pharosRuns";

    /** Reads the header of a bulk pop. */
    public static KeyRuns of(ExtFields request) {
        String value = request.get(FIELD);
        return ALWAYS.name().equals(value) ? ALWAYS : IF_GROUP_ALLOWS.name().equals(value) ? IF_GROUP_ALLOWS : NEVER;
    }

    /** The value of the response's field, such as {@code 0,2,3;1,4}. Each run is a list of positions in the response. */
    public static @Nullable String encode(Iterable<List<Integer>> runs) {
        StringJoiner all = new StringJoiner(";");
        for (List<Integer> run : runs) {
            StringJoiner positions = new StringJoiner(",");
            run.forEach(position -> positions.add(position.toString()));
            all.merge(positions);
        }
        return all.length() == 0 ? null : all.toString();
    }

    /** The runs of a response, as positions in it. */
    public static List<List<Integer>> decode(ExtFields response) {
        String value = response.get(FIELD);
        List<List<Integer>> runs = new ArrayList<>();
        for (String run : value == null ? new String[0] : value.split(";", -1)) {
            List<Integer> positions = new ArrayList<>();
            for (String position : run.split(",", -1)) {
                positions.add(Integer.valueOf(position));
            }
            runs.add(positions);
        }
        return runs;
    }
}

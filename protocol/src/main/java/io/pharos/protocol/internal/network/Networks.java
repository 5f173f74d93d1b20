package io.pharos.protocol.internal.network;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.route.Names;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The header fields and settings of named networks. A server has its own address, by which other servers know it, and an alias in
 * each network that cannot reach that address. All lists have the form {@code key=value;key=value}.
 */
public final class Networks {
    /** In a registration or a gRPC endpoint: the broker's alias in each network. */
    public static final String ADDRESSES = "pharosNetworks";

    /** In a query of routes or brokers: the caller wants the brokers' own addresses, and {@link #ALIASES}. */
    public static final String OWN_ADDRESSES = "pharosOwnAddresses";

    /** In the response to such a query: the alias of each address in the caller's network. */
    public static final String ALIASES = "pharosAliases";

    public static final int MAX_NETWORKS = 8;

    private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,32}");

    private Networks() {}

    /** Throws {@link IllegalArgumentException} for a malformed list. */
    public static SortedMap<String, String> pairs(String list) {
        SortedMap<String, String> pairs = new TreeMap<>();
        for (String item : list.split(";", -1)) {
            if (item.isBlank()) {
                continue;
            }
            String[] parts = item.split("=", -1);
            if (parts.length != 2) {
                throw new IllegalArgumentException(
                        "[" + Quoted.bounded(item) + "] must have one '='; semicolons separate several entries");
            }
            if (pairs.put(parts[0].strip(), parts[1].strip()) != null) {
                throw new IllegalArgumentException("[" + Quoted.bounded(parts[0].strip()) + "] occurs twice");
            }
        }
        return Collections.unmodifiableSortedMap(pairs);
    }

    public static String format(Map<String, String> pairs) {
        return pairs.entrySet().stream()
                .map(pair -> pair.getKey() + "=" + pair.getValue())
                .collect(Collectors.joining(";"));
    }

    /** Parses a list whose keys are names of networks. */
    public static SortedMap<String, String> byNetwork(String list) {
        SortedMap<String, String> values = pairs(list);
        if (values.size() > MAX_NETWORKS) {
            throw new IllegalArgumentException(
                    values.size() + " networks are named, at most " + MAX_NETWORKS + " are allowed");
        }
        for (String name : values.keySet()) {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException("the network [" + Quoted.bounded(name)
                        + "] needs a name of 1 to 32 lower-case letters, digits and hyphens");
            }
        }
        return values;
    }

    /** Parses {@code NETWORK=HOST:PORT;...}. */
    public static SortedMap<String, String> addresses(String list) {
        SortedMap<String, String> addresses = byNetwork(list);
        addresses.values().forEach(Networks::requireAddress);
        return addresses;
    }

    public static void requireAddress(String address) {
        String problem = Names.addressProblem(address);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** A request with one more header field, which servers that do not know it ignore. */
    public static Request withField(Request request, String name, String value) {
        return withFields(request, ExtFields.of(name, value));
    }

    public static Request withFields(Request request, ExtFields fields) {
        return fields.size() == 0 ? request : new Extended(request, fields);
    }

    /** The request to which {@link #withFields} has added fields, or else the same one. */
    public static Request withoutFields(Request request) {
        return request instanceof Extended extended ? withoutFields(extended.request) : request;
    }

    public static boolean hasFields(Request request) {
        return request instanceof Extended;
    }

    public static ExtFields plus(ExtFields fields, String name, String value) {
        ExtFields.Builder all = ExtFields.builder();
        fields.forEach(all::put);
        return all.put(name, value).build();
    }

    private record Extended(Request request, ExtFields fields) implements Request {
        @Override
        public RequestSpec<?> spec() {
            return request.spec();
        }

        @Override
        public ExtFields toExt() {
            ExtFields.Builder all = ExtFields.builder();
            request.toExt().forEach(all::put);
            fields.forEach(all::put);
            return all.build();
        }

        @Override
        public ByteBuffer body() {
            return request.body();
        }
    }
}

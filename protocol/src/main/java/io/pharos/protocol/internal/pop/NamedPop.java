package io.pharos.protocol.internal.pop;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import org.jspecify.annotations.Nullable;

/** A pop with the id of its client, by which tools show who holds a message. Other brokers ignore the field. */
public record NamedPop(Request pop, String clientId) implements Request {
    private static final String FIELD = "pharosClientId";
    private static final int MAX_ID_CHARS = 255;

    /** The id in the header of a pop, cut to a bounded length; null if it has none. */
    public static @Nullable String clientIdOf(ExtFields request) {
        String id = request.get(FIELD);
        return id == null || id.length() <= MAX_ID_CHARS ? id : id.substring(0, MAX_ID_CHARS);
    }

    @Override
    public RequestSpec<?> spec() {
        return pop.spec();
    }

    @Override
    public ExtFields toExt() {
        ExtFields.Builder all = ExtFields.builder();
        pop.toExt().forEach(all::put);
        return all.put(FIELD, clientId).build();
    }
}

package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * RESOLVE_TRANSACTION (31051): an operator commits or rolls back an open transaction. An extension.
 *
 * <p>Responses: 0; 22 if no such transaction is open; 604 if it was decided otherwise.
 *
 * @param id the message's unique key
 * @param commit false to roll back
 */
public record ResolveTransaction(String id, boolean commit) implements Request {
    public static final RequestSpec<ResolveTransaction> SPEC =
            new RequestSpec<>(31_051, "RESOLVE_TRANSACTION", ResolveTransaction::decode);

    private static ResolveTransaction decode(Command command) {
        FieldReader fields = new FieldReader("RESOLVE_TRANSACTION", command.ext());
        return new ResolveTransaction(fields.text("id"), fields.number("commit", 0, 1) == 1);
    }

    @Override
    public RequestSpec<ResolveTransaction> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder().put("id", id).put("commit", commit ? 1 : 0).build();
    }
}

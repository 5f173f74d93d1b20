package io.pharos.admin.internal.declaration;

import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The connection of a {@code PharosAdmin}, which runs operations with that class's checks and exceptions. Thread-safe. */
public interface AdminAccess {
    AdminClient client();

    Scope scope();

    /** Runs a query that may miss broker groups. */
    <T> T query(Supplier<T> operation);

    /** Runs a change that must succeed on every broker, except those that are down and catch up by themselves. */
    void change(Supplier<List<Outcome>> operation);

    /** As {@link #change}, but returns why it has failed. */
    Optional<String> tryChange(Supplier<List<Outcome>> operation);
}

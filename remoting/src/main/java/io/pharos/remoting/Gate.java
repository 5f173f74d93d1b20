package io.pharos.remoting;

import io.pharos.protocol.frame.Command;
import org.jspecify.annotations.Nullable;

/**
 * The access check that decides whether the sender of a request may make it. Called on the event loop, so it must not
 * block. Thread-safe.
 */
@FunctionalInterface
public interface Gate {

    /**
     * Checks a request.
     *
     * @return the name of the credential that signed the request, for its handler; null if it is unsigned or no
     *     signature is required
     * @throws io.pharos.protocol.frame.RequestFailed with the code and remark of the rejection
     */
    @Nullable
    String check(Connection connection, Command command);
}

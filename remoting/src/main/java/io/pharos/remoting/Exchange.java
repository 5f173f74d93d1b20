package io.pharos.remoting;

import io.pharos.protocol.frame.Command;
import org.jspecify.annotations.Nullable;

/**
 * The context of a request, for its handler.
 *
 * @param connection on which the request arrived. The handler does not write the response itself
 * @param command the frame: version, raw fields and body. The body is a view of a network buffer, valid until the
 *     handler's future completes
 * @param credential the name of the credential that signed the request, as verified by the access check; null for none
 */
public record Exchange(
        Connection connection, Command command, @Nullable String credential) {}

package io.pharos.protocol.frame;

import java.util.function.Function;

/**
 * Describes a request type: its code, its name and its decoder. Each request record holds its own as {@code SPEC}.
 *
 * @param code request code
 * @param name upper case, as in Apache RocketMQ's {@code RequestCode}
 * @param decoder reads header fields (and keeps the body); throws {@link RequestFailed} that names a missing or invalid
 *     field
 * @param <Q> the request's record
 */
public record RequestSpec<Q extends Request>(int code, String name, Function<Command, Q> decoder) {

    /** Decodes a frame into the request. */
    public Q decode(Command command) {
        return decoder.apply(command);
    }
}

package io.pharos.server.peer;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Calls other servers. */
@FunctionalInterface
public interface Peers {
    /** Completes with the response whatever its code. Fails without a connection or after the timeout. */
    CompletableFuture<Command> call(String address, Request request, Duration timeout);

    /** Blocks for a successful response. */
    default Command get(String address, Request request, Duration timeout) throws IOException {
        try {
            return require(address, call(address, request, timeout).get(), null);
        } catch (ExecutionException failure) {
            return require(address, null, failure.getCause());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + address, stop);
        }
    }

    /** The response of a completed call, if it is a success. */
    static Command require(String address, @Nullable Command response, @Nullable Throwable failure) throws IOException {
        if (response == null) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof BuildCheck.TooOld refusal) {
                throw refusal;
            }
            throw new IOException(address + " did not respond: " + (cause == null ? null : cause.getMessage()), cause);
        }
        if (response.code() != ResponseCode.SUCCESS) {
            throw new Refused(address, response);
        }
        return response;
    }

    /** A peer responded with an error. */
    final class Refused extends IOException {
        private static final long serialVersionUID = 1L;
        private static final int MAX_REMARK = 500;
        private final int code;
        private final transient ExtFields fields;

        Refused(String address, Command response) {
            super(address + " responded with code " + response.code() + ": "
                    + shown(String.valueOf(response.remark())));
            code = response.code();
            fields = response.ext();
        }

        private static String shown(String remark) {
            return remark.substring(0, Math.min(MAX_REMARK, remark.length())).replaceAll("\\p{Cntrl}", " ");
        }

        public boolean hasField(String name) {
            return fields.get(name) != null;
        }

        public int code() {
            return code;
        }
    }
}

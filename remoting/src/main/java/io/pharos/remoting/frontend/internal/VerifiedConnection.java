package io.pharos.remoting.frontend.internal;

import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.Connection;
import org.jspecify.annotations.Nullable;

/** A client whose front end has already verified its signature, so its requests carry none. */
public interface VerifiedConnection extends Connection {
    /** The access key that the client named; null for none. */
    @Nullable
    String claimedAccessKey();

    /** The credential with which it signed; null if it did not, or if the signature is wrong. */
    @Nullable
    Credential credential();

    /** Runs a task after the requests that have arrived together with the current one, so that they can share its work. */
    default void afterPendingRequests(Runnable task) {
        task.run();
    }

    /** The request as another server must receive it. */
    default Request sign(Request request) {
        Credential signer = credential();
        return signer == null ? request : new SignedRequest(request, signer);
    }

    /** Whether the client's network connection is open, which may outlast this request. */
    default boolean isPeerConnected() {
        return isOpen();
    }

    /** Whether the client keeps no connection between its calls, so that the broker cannot notice its crash. */
    default boolean isStateless() {
        return false;
    }

    /** The same client without the state of this request, for work that outlives it. */
    default VerifiedConnection detached() {
        return this;
    }
}

package io.pharos.client.error;

/** The calling thread was interrupted while it waited. Its interrupt flag is set, and the operation may still finish. */
public final class ClientInterruptedException extends PharosException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. The caller restores the thread's interrupt flag. */
    public ClientInterruptedException(InterruptedException cause) {
        super("interrupted while waiting; the operation may still finish", cause);
    }
}

package io.pharos.server.access;

import io.pharos.protocol.frame.Quoted;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The audit log of operators' changes: one line per change, on the logger {@code audit}. */
public final class Audit {
    private static final Logger LOG = LoggerFactory.getLogger("audit");

    private Audit() {}

    /**
     * Logs a change. Texts are truncated and stripped of control characters.
     *
     * @param change the kind of change, such as {@code kv put}
     * @param what the changed object
     * @param caller the caller
     * @param before the old value, or a word for its absence
     * @param after the new value, or a word for its absence
     */
    public static void changed(String change, String what, Who caller, String before, String after) {
        String credential = caller.credential();
        LOG.info(
                "{} what=[{}] peer=[{}] credential=[{}] before=[{}] after=[{}]",
                change,
                Quoted.bounded(what),
                Quoted.bounded(caller.peer()),
                credential == null ? "none" : Quoted.bounded(credential),
                Quoted.bounded(before),
                Quoted.bounded(after));
    }
}

package io.pharos.store.object;

import java.io.IOException;

/** The object store is reachable, and does not have the object. */
public final class NoSuchObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    public NoSuchObjectException(String url, String key) {
        super("the object " + url + "/" + key + " does not exist");
    }
}

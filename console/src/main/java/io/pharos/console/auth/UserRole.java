package io.pharos.console.auth;

import java.util.Locale;

/** What a user may do. */
public enum UserRole {
    /** Reads everything, including message bodies. */
    VIEWER,
    /** Also makes changes. */
    OPERATOR;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

package io.pharos.nameserver;

/** A class that sets a system property when the JVM initializes it. */
final class Trap {
    static final String MARK = "io.pharos.nameserver.trap";

    static {
        System.setProperty(MARK, "sprung");
    }

    private Trap() {}
}

package io.pharos.suite.internal.runner;

/** A way to start the JVM of a test class. */
enum Variant {
    ORDINARY(""),

    /** With the JDK's selector, which serves where epoll's library does not load. */
    NIO("-nio"),

    /** Jazzer takes over its process, so each target gets a new one. */
    FUZZ("-fuzz");

    final String reportSuffix;

    Variant(String reportSuffix) {
        this.reportSuffix = reportSuffix;
    }
}

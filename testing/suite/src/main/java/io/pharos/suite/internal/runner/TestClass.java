package io.pharos.suite.internal.runner;

import io.pharos.suite.internal.Tags;
import java.util.Set;

/**
 * One run of a test class.
 *
 * @param tags those of the class itself, and not of its methods
 * @param methods a regular expression for the names of the methods to run
 */
record TestClass(String module, String name, Set<String> tags, Variant variant, String methods) {
    boolean isCluster() {
        return tags.contains(Tags.CLUSTER);
    }

    boolean isUnit() {
        return !isCluster() && !tags.contains(Tags.INTEGRATION);
    }

    boolean isBrowser() {
        return tags.contains(Tags.BROWSER);
    }

    boolean isSimulation() {
        return module.equals("testing/simulation") && !isUnit();
    }

    boolean isInterop() {
        return module.equals("testing/interop");
    }

    /** Whether the two must not run at the same time. */
    boolean conflictsWith(TestClass other) {
        return disturbs(other) || other.disturbs(this);
    }

    /** Only the module {@code interop} simulates hosts, for which it adds and removes network addresses of this machine. */
    private boolean disturbs(TestClass other) {
        return isInterop() && other.isBrowser();
    }

    /** The typical duration of its kind, in seconds. */
    int weight() {
        return isCluster() ? 150 : isUnit() ? 2 : 25;
    }

    /** Whether both can run in one JVM, one after the other. */
    boolean sharesJvmWith(TestClass other) {
        return module.equals(other.module) && variant == other.variant && variant != Variant.FUZZ;
    }

    TestClass with(Variant other) {
        return new TestClass(module, name, tags, other, methods);
    }
}

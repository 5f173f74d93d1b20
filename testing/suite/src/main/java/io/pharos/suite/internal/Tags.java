package io.pharos.suite.internal;

/** The JUnit tags by which {@code ./verify} selects tests. A test without one of the first three runs in every mode. */
public final class Tags {
    /** Starts other processes, needs a service or a privilege, or waits for real time. Runs in {@code ./verify --all}. */
    public static final String INTEGRATION = "integration";

    /** Runs a cluster of processes under load, or builds a release. Runs in {@code ./verify --all}, which limits how many run at a time. */
    public static final String CLUSTER = "cluster";

    /** Runs only in {@code ./verify --soak}. */
    public static final String SOAK = "soak";

    /** A cluster test that plain {@code ./verify} runs too. */
    public static final String SMOKE = "smoke";

    /** Runs again in {@code ./verify --soak}, with the counts and seeds of {@link Soak}. */
    public static final String SCALED = "scaled";

    /** Drives Chromium, which aborts its requests whenever a network address of the machine changes. */
    public static final String BROWSER = "browser";

    /** A Jazzer target, which runs in a process of its own. */
    public static final String FUZZ = "fuzz";

    private Tags() {}
}

package io.pharos.testkit;

/** Broker settings for tests that share their cores with other tests. */
public final class BusyMachine {
    /** By default, a broker rejects sends once a write has taken a second, as it can when the writer gets no CPU time. */
    public static final String WRITE_TIMEOUT_KEY = "osPageCacheBusyTimeOutMills";

    /** As long as the tests wait for anything. */
    public static final String WRITE_TIMEOUT = "60000";

    /** Both, as a line of a configuration file or for {@code --set}. */
    public static final String SETTING = WRITE_TIMEOUT_KEY + "=" + WRITE_TIMEOUT;

    private BusyMachine() {}
}

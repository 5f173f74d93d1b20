package io.pharos.testkit;

import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/** Ends the reservations of {@link TestPorts} after each run of tests, because a JVM runs many classes. JUnit finds it as a service. */
public final class PortRelease implements TestExecutionListener {
    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        TestPorts.releaseAll();
    }
}

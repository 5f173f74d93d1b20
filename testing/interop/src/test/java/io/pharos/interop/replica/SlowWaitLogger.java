package io.pharos.interop.replica;

import org.awaitility.core.ConditionEvaluationListener;
import org.awaitility.core.EvaluatedCondition;
import org.awaitility.core.IgnoredException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why a wait goes on, every 10 seconds. */
final class SlowWaitLogger implements ConditionEvaluationListener<Object> {
    private static final Logger LOG = LoggerFactory.getLogger(SlowWaitLogger.class);
    private static final long PERIOD_MILLIS = 10_000;

    private final String what;
    private long nextMillis = PERIOD_MILLIS;

    SlowWaitLogger(String what) {
        this.what = what;
    }

    @Override
    public void conditionEvaluated(EvaluatedCondition<Object> condition) {
        log(condition.getElapsedTimeInMS(), condition.getDescription());
    }

    @Override
    public void exceptionIgnored(IgnoredException ignored) {
        log(ignored.getElapsedTimeInMS(), ignored.getThrowable());
    }

    private void log(long elapsedMillis, Object reason) {
        if (elapsedMillis >= nextMillis) {
            nextMillis = elapsedMillis + PERIOD_MILLIS;
            LOG.info(
                    "still waiting what=[{}] reason=[{}]",
                    what,
                    String.valueOf(reason).replace('\n', ' '));
        }
    }
}

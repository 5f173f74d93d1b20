package io.pharos.simulation.run;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.pharos.simulation.history.History;
import io.pharos.simulation.internal.runtime.Simulator;
import io.pharos.simulation.rule.Finding;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Writes the logs of all processes into the history, and notices threads that die of an exception. */
final class ProcessLogs extends UnsynchronizedAppenderBase<ILoggingEvent> implements AutoCloseable {
    private final History history;
    private final Logger root;
    private final List<Finding> uncaught = new ArrayList<>();

    ProcessLogs(History history) {
        this.history = history;
        LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
        root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        root.setLevel(Level.INFO);
        root.addAppender(this);
        loggers.getLogger("org.apache.ratis").setLevel(Level.ERROR);
        // Controllers with one id register the same beans in this JVM.
        loggers.getLogger("org.apache.ratis.util.JmxRegister").setLevel(Level.OFF);
        Thread.setDefaultUncaughtExceptionHandler(this::threadDied);
        start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (Simulator.get().isSimulated()) {
            String stack = event.getThrowableProxy() == null
                    ? ""
                    : "\n" + ThrowableProxyUtil.asString(event.getThrowableProxy());
            history.note("[" + Simulator.get().currentProcess() + "] " + event.getLevel() + " "
                    + event.getFormattedMessage() + stack);
            if (event.getLoggerName().endsWith("audit")) {
                history.audited(event.getFormattedMessage());
            }
        }
    }

    private void threadDied(Thread thread, Throwable cause) {
        StringWriter stack = new StringWriter();
        cause.printStackTrace(new PrintWriter(stack));
        history.note("thread " + thread.getName() + " died: " + stack);
        uncaught.add(new Finding(Finding.Kind.THREAD_DIED, cause.getClass().getSimpleName(), stack.toString()));
    }

    List<Finding> uncaughtExceptions() {
        return uncaught;
    }

    @Override
    public void close() {
        root.detachAppender(this);
    }
}

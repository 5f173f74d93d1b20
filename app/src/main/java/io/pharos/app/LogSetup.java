package io.pharos.app;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import ch.qos.logback.core.util.FileSize;
import io.pharos.broker.admin.warmup.ScratchThreads;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Sets up logging in code, because reading an XML file costs a noticeable part of the start. Found by Logback through
 * the service loader.
 *
 * <p>Lines go to standard output or, if {@code PHAROS_LOG_DIR} names a directory, to {@code pharos.log} there: at most
 * ten files of 64 MB. {@code PHAROS_LOG_LEVEL} is a level name, INFO by default.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
    private static final String PATTERN = "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level [%thread] %logger{0} %msg%n%ex";

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        ch.qos.logback.classic.Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.toLevel(System.getenv("PHAROS_LOG_LEVEL"), Level.INFO));
        // The console's HTTP server would log each step of its startup.
        context.getLogger("org.eclipse.jetty").setLevel(Level.WARN);
        context.getLogger("io.javalin").setLevel(Level.WARN);
        // At DEBUG, the HTTP client of pharos push would log URLs, headers and bodies.
        context.getLogger("org.apache.hc").setLevel(Level.WARN);
        // Ratis would log its settings, and each retry to a controller that is down.
        context.getLogger("org.apache.ratis").setLevel(Level.ERROR);
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout(context));
        encoder.start();
        String directory = System.getenv("PHAROS_LOG_DIR");
        Appender<ILoggingEvent> appender =
                isSet(directory) ? file(context, encoder, directory + "/pharos.log") : console(context, encoder);
        appender.addFilter(new WithoutWarmUp());
        root.addAppender(appender);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** The users and topics of a warm-up are not real. Its errors stay, because they may concern the machine. */
    static final class WithoutWarmUp extends Filter<ILoggingEvent> {
        @Override
        public FilterReply decide(ILoggingEvent event) {
            return ScratchThreads.isCurrent() && !event.getLevel().isGreaterOrEqual(Level.ERROR)
                    ? FilterReply.DENY
                    : FilterReply.NEUTRAL;
        }
    }

    private static ConsoleAppender<ILoggingEvent> console(
            LoggerContext context, LayoutWrappingEncoder<ILoggingEvent> encoder) {
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setEncoder(encoder);
        console.start();
        return console;
    }

    /** The demo's listeners fail on purpose, and their stack traces would fill the terminal. */
    static void hideListenerFailures() {
        if (System.getenv("PHAROS_LOG_LEVEL") == null
                && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLogger("io.pharos.client.consumer").setLevel(Level.ERROR);
        }
    }

    static PatternLayout layout(LoggerContext context) {
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.getInstanceConverterMap().put("msg", LogEscaping.MessageConverter::new);
        layout.getInstanceConverterMap().put("ex", LogEscaping.StackTraceConverter::new);
        layout.setPattern(PATTERN);
        layout.start();
        return layout;
    }

    private static RollingFileAppender<ILoggingEvent> file(
            LoggerContext context, LayoutWrappingEncoder<ILoggingEvent> encoder, String path) {
        RollingFileAppender<ILoggingEvent> file = new RollingFileAppender<>();
        file.setContext(context);
        file.setFile(path);
        file.setEncoder(encoder);
        FixedWindowRollingPolicy window = new FixedWindowRollingPolicy();
        window.setContext(context);
        window.setParent(file);
        window.setFileNamePattern(path + ".%i");
        window.setMaxIndex(9);
        window.start();
        SizeBasedTriggeringPolicy<ILoggingEvent> size = new SizeBasedTriggeringPolicy<>();
        size.setContext(context);
        size.setMaxFileSize(FileSize.valueOf("64MB"));
        size.start();
        file.setRollingPolicy(window);
        file.setTriggeringPolicy(size);
        file.start();
        return file;
    }

    private static boolean isSet(@Nullable String value) {
        return value != null && !value.isBlank();
    }
}

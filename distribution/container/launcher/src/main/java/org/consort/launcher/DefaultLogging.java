package org.consort.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.filter.ThresholdFilter;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import ch.qos.logback.core.status.Status;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Configures the logging of a container whose {@code etc} has no usable {@code logback.xml}. Consort logs at level INFO
 * and above, and other libraries at WARN and above, to {@code log/consort.log} (ten files of 10 MB) and to the console.
 * In the background, only errors go to the console, because nothing truncates the file to which the console is
 * redirected. Reading the same configuration from a file would take a tenth of the startup time.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_TOP_PRIORITY)
public final class DefaultLogging extends ContextAwareBase implements Configurator {

    private static final long FILE_BYTES = 10_000_000;
    private static final long SIZE_CHECK_MILLIS = 1_000;

    /** The system property that names {@code etc/logback.xml}. */
    static final String FILE_PROPERTY = "logback.configurationFile";

    /** The system property through which the shell's bundle learns why that file is not used. */
    private static final String MISTAKE_PROPERTY = "consort.logging.mistake";

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        String file = System.getProperty(FILE_PROPERTY);
        String home = System.getProperty("consort.home");
        if (home == null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        } else if (file != null && Files.exists(Path.of(file))) {
            Optional<String> mistake = apply(file, context);
            if (mistake.isEmpty()) {
                return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
            }
            context.reset();
            System.setProperty(MISTAKE_PROPERTY, file + " is not used: " + mistake.get());
        }
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        context.getLogger("org.consort").setLevel(Level.INFO);
        root.addAppender(file(Path.of(home, "log")));
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        if (System.getenv("CONSORT_BACKGROUND") != null) {
            ThresholdFilter errors = new ThresholdFilter();
            errors.setLevel(Level.ERROR.levelStr);
            errors.start();
            console.addFilter(errors);
        }
        root.addAppender(started(console, "console", "%d{HH:mm:ss.SSS} %-5level %msg%n%ex{short}"));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Applies a Logback configuration, and returns its first mistake. */
    private static Optional<String> apply(String file, LoggerContext context) {
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        Optional<String> thrown = Optional.empty();
        try {
            configurator.doConfigure(file);
        } catch (JoranException e) {
            thrown = Optional.of(String.valueOf(e.getMessage()));
        }
        Optional<String> last = thrown;
        return context.getStatusManager().getCopyOfStatusList().stream()
                .filter(status -> status.getLevel() == Status.ERROR)
                .map(status -> status.getMessage()
                        + (status.getThrowable() == null
                                ? ""
                                : " (" + status.getThrowable().getMessage() + ")"))
                .findFirst()
                .or(() -> last);
    }

    RollingFileAppender<ILoggingEvent> file(Path folder) {
        RollingFileAppender<ILoggingEvent> file = new RollingFileAppender<>();
        NumberedLogs rolling = new NumberedLogs(folder);
        file.setFile(rolling.getActiveFileName());
        rolling.start();
        SizeBasedTriggeringPolicy<ILoggingEvent> size = new SizeBasedTriggeringPolicy<>();
        size.setContext(getContext());
        size.setMaxFileSize(new FileSize(FILE_BYTES));
        // By default, the file size is checked only once a minute, which is long enough for an error in a loop to fill
        // the disk.
        size.setCheckIncrement(Duration.buildByMilliseconds(SIZE_CHECK_MILLIS));
        size.start();
        file.setRollingPolicy(rolling);
        file.setTriggeringPolicy(size);
        started(file, "file", "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level [%thread] %logger{0} - %msg%n%ex");
        return file;
    }

    /**
     * Drops the stack trace that the HTTP server logs for each client that disconnects before it has received its
     * response. Otherwise any user of the machine could fill the disk.
     */
    private static final class DisconnectedClients extends Filter<ILoggingEvent> {
        @Override
        public FilterReply decide(ILoggingEvent event) {
            IThrowableProxy thrown = event.getThrowableProxy();
            return thrown != null && thrown.getClassName().equals("org.eclipse.jetty.io.EofException")
                    ? FilterReply.DENY
                    : FilterReply.NEUTRAL;
        }
    }

    private OutputStreamAppender<ILoggingEvent> started(
            OutputStreamAppender<ILoggingEvent> appender, String name, String pattern) {
        DisconnectedClients clients = new DisconnectedClients();
        clients.start();
        appender.addFilter(clients);
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(getContext());
        encoder.setPattern(pattern);
        encoder.start();
        appender.setContext(getContext());
        appender.setName(name);
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }
}

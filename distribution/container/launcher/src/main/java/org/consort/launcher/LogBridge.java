package org.consort.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.log.LogEntry;
import org.osgi.service.log.LogReaderService;
import org.osgi.service.log.LogService;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.LoggerFactory;

/**
 * Connects OSGi's log service and SLF4J. Messages that bundles log to the log service go to SLF4J, and so to the log
 * file. Errors logged to SLF4J go to the log service, where {@code status} and other commands find them. The logging
 * classes are on the class path, because they load several times as fast there.
 */
final class LogBridge extends AppenderBase<ILoggingEvent> {

    /**
     * The prefix of the framework's own logger names. All other log entries of the system bundle were written by this
     * class, and are not forwarded back to SLF4J.
     */
    private static final String EVENTS = "Events.";

    private final ServiceTracker<LogService, LogService> services;
    private final ServiceTracker<LogReaderService, LogReaderService> readers;
    private final ThreadLocal<Boolean> forwarding = ThreadLocal.withInitial(() -> false);

    LogBridge(BundleContext context) {
        this.services = new ServiceTracker<>(context, LogService.class, null);
        this.readers = new ServiceTracker<>(context, LogReaderService.class, null) {
            @Override
            public @Nullable LogReaderService addingService(ServiceReference<LogReaderService> reference) {
                LogReaderService reader = super.addingService(reference);
                if (reader != null) {
                    reader.addLogListener(LogBridge.this::forward);
                }
                return reader;
            }
        };
    }

    /** Connects the log service and SLF4J until the process ends. */
    void open() {
        readers.open();
        services.open();
        Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        setContext(root.getLoggerContext());
        setName("osgi");
        start();
        root.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getLevel().isGreaterOrEqual(Level.ERROR) && !forwarding.get()) {
            LogService service = services.getService();
            if (service != null) {
                service.getLogger(event.getLoggerName()).error(event.getFormattedMessage());
            }
        }
    }

    private void forward(LogEntry entry) {
        if (entry.getBundle().getBundleId() == Constants.SYSTEM_BUNDLE_ID
                && !entry.getLoggerName().startsWith(EVENTS)) {
            return;
        }
        org.slf4j.Logger log = LoggerFactory.getLogger(entry.getBundle().getSymbolicName());
        forwarding.set(true);
        try {
            switch (entry.getLogLevel()) {
                case AUDIT, ERROR -> log.error(entry.getMessage(), entry.getException());
                case WARN -> log.warn(entry.getMessage(), entry.getException());
                case INFO -> log.info(entry.getMessage(), entry.getException());
                case DEBUG -> log.debug(entry.getMessage(), entry.getException());
                case TRACE -> log.trace(entry.getMessage(), entry.getException());
            }
        } finally {
            forwarding.set(false);
        }
    }
}

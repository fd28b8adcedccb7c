package org.consort.simulation;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.slf4j.ILoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/**
 * The SLF4J provider for these tests. It discards all output, except on a thread that is capturing its log. A
 * simulation runs on one thread, so concurrent tests do not see each other's output.
 */
public final class CapturedLog extends NOP_FallbackServiceProvider {

    private static final ThreadLocal<PrintWriter> OUT = new ThreadLocal<>();

    /** Runs an action and returns what it logged at level INFO or above. */
    static String of(Runnable action) {
        StringWriter log = new StringWriter();
        OUT.set(new PrintWriter(log));
        try {
            action.run();
        } finally {
            OUT.remove();
        }
        return log.toString();
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> new ThreadLogger();
    }

    private static final class ThreadLogger extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return OUT.get() != null;
        }

        @Override
        public boolean isWarnEnabled() {
            return isInfoEnabled();
        }

        @Override
        public boolean isErrorEnabled() {
            return isInfoEnabled();
        }

        @Override
        protected String getFullyQualifiedCallerName() {
            return "";
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level, Marker marker, String pattern, Object[] arguments, Throwable cause) {
            PrintWriter out = OUT.get();
            if (out != null) {
                out.println(level + " " + MessageFormatter.basicArrayFormat(pattern, arguments));
                if (cause != null) {
                    cause.printStackTrace(out);
                }
            }
        }
    }
}

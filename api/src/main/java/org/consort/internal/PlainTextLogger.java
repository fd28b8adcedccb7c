package org.consort.internal;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.PlainText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.CallerBoundaryAware;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The logger of all of Consort's modules. It passes each message, and the messages of its exception, through
 * {@link PlainText#line}, so that a name or a key can't forge a log line, whichever backend the application uses.
 */
public final class PlainTextLogger extends LegacyAbstractLogger {

    private static final long serialVersionUID = 1L;

    private final transient Logger backend;

    PlainTextLogger(Logger backend) {
        this.backend = backend;
        this.name = backend.getName();
    }

    /** Returns the logger that is named after a class. */
    public static Logger of(Class<?> type) {
        return of(type.getName());
    }

    /** Returns the logger with this name. */
    public static Logger of(String name) {
        return new PlainTextLogger(LoggerFactory.getLogger(name));
    }

    @Override
    public boolean isTraceEnabled() {
        return backend.isTraceEnabled();
    }

    @Override
    public boolean isDebugEnabled() {
        return backend.isDebugEnabled();
    }

    @Override
    public boolean isInfoEnabled() {
        return backend.isInfoEnabled();
    }

    @Override
    public boolean isWarnEnabled() {
        return backend.isWarnEnabled();
    }

    @Override
    public boolean isErrorEnabled() {
        return backend.isErrorEnabled();
    }

    @Override
    protected String getFullyQualifiedCallerName() {
        return AbstractLogger.class.getName();
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            @Nullable String pattern,
            Object @Nullable [] arguments,
            @Nullable Throwable failure) {
        LoggingEventBuilder event = backend.makeLoggingEventBuilder(level);
        if (event instanceof CallerBoundaryAware located) {
            // The backend then reports the caller's class and line, and not this class.
            located.setCallerBoundary(getFullyQualifiedCallerName());
        }
        if (marker != null) {
            event = event.addMarker(marker);
        }
        if (failure != null) {
            boolean isPlain = isPlain(failure, Collections.newSetFromMap(new IdentityHashMap<>()));
            event = event.setCause(isPlain ? failure : EscapedException.of(failure, new IdentityHashMap<>()));
        }
        event.log(PlainText.line(String.valueOf(MessageFormatter.basicArrayFormat(pattern, arguments))));
    }

    /** Returns true if no message in the exception's stack trace has to be escaped. */
    private static boolean isPlain(@Nullable Throwable failure, Set<Throwable> seen) {
        if (failure == null || !seen.add(failure)) {
            return true;
        }
        String text = failure.toString();
        return PlainText.line(text).equals(text)
                && isPlain(failure.getCause(), seen)
                && Stream.of(failure.getSuppressed()).allMatch(each -> isPlain(each, seen));
    }

    /** A copy of an exception, whose message is the original's class name and escaped message. */
    private static final class EscapedException extends Exception {
        private static final long serialVersionUID = 1L;

        private EscapedException(Throwable original) {
            super(PlainText.line(original.toString()));
            setStackTrace(original.getStackTrace());
        }

        static Throwable of(Throwable original, Map<Throwable, Throwable> copies) {
            Throwable known = copies.get(original);
            if (known != null) {
                return known;
            }
            Throwable copy = new EscapedException(original);
            copies.put(original, copy);
            if (original.getCause() != null) {
                copy.initCause(of(original.getCause(), copies));
            }
            Stream.of(original.getSuppressed()).forEach(each -> copy.addSuppressed(of(each, copies)));
            return copy;
        }
    }
}

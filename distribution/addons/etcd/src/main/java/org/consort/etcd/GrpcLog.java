package org.consort.etcd;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.consort.PlainText;

/**
 * Forwards at most one message per minute from gRPC's log. gRPC logs a stack trace for each oversized or malformed
 * request, using {@code java.util.logging}. In a container, that output would go to the console's log file, so any
 * client could fill the disk. Thread-safe.
 */
final class GrpcLog extends Handler {

    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A strong reference to gRPC's logger, which could otherwise be garbage-collected and lose its handlers. */
    private final Logger source = Logger.getLogger("io.grpc");

    private final AtomicLong dueNanos = new AtomicLong(System.nanoTime());
    private final Consumer<String> target;

    private GrpcLog(Consumer<String> target) {
        this.target = target;
    }

    /** Redirects gRPC's log to the target until the returned handler is closed. */
    static GrpcLog redirect(Consumer<String> target) {
        GrpcLog log = new GrpcLog(target);
        log.source.addHandler(log);
        log.source.setUseParentHandlers(false);
        return log;
    }

    @Override
    public void publish(LogRecord record) {
        BrokenClasses.check(record.getThrown());
        long now = System.nanoTime();
        long due = dueNanos.get();
        if (now - due >= 0 && dueNanos.compareAndSet(due, now + PAUSE_NANOS)) {
            String text = new SimpleFormatter().formatMessage(record)
                    + (record.getThrown() == null ? "" : ": " + record.getThrown());
            target.accept(PlainText.line(text));
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        source.removeHandler(this);
        source.setUseParentHandlers(true);
    }
}

package org.consort.containers.load;

import java.io.File;
import java.nio.file.Files;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Keeps the heap full for the milliseconds that the file {@code fill} in the home names, and then deletes the file. */
public final class HeapFiller implements BundleActivator {

    private volatile Object @Nullable [] held;
    private volatile boolean isStopped;

    @Override
    public void start(BundleContext context) {
        File order = new File(context.getProperty("consort.home"), "fill");
        Thread thread = new Thread(() -> serve(order), "heap-filler");
        thread.setDaemon(true);
        thread.start();
    }

    private void serve(File order) {
        while (!isStopped) {
            try {
                LockSupport.parkNanos(10_000_000);
                if (order.exists()) {
                    fill(Long.parseLong(Files.readString(order.toPath())));
                    Files.delete(order.toPath());
                }
            } catch (Exception | OutOfMemoryError e) {
                // The order stays, and is carried out again.
                held = null;
            }
        }
    }

    /** The time counts from the moment at which not even a small object fits. */
    private void fill(long millis) {
        long fullNanos = System.nanoTime();
        for (int size = 1 << 18; size > 0 || System.nanoTime() - fullNanos < millis * 1_000_000; ) {
            try {
                held = new Object[] {held, new byte[size]};
            } catch (OutOfMemoryError full) {
                fullNanos = size > 0 ? System.nanoTime() : fullNanos;
                size >>= 7;
            }
        }
        held = null;
    }

    @Override
    public void stop(BundleContext context) {
        isStopped = true;
    }
}

package org.consort.host.base.runtime;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.LongSupplier;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Reads the JVM's counters for garbage collection time and processor time. It tolerates a runtime image that lacks the
 * management modules. May be called from any thread.
 */
final class JvmPauses {

    private static final Logger LOG = PlainTextLogger.of(JvmPauses.class);

    private LongSupplier collectionNanos = () -> 0;
    private LongSupplier processorNanos = System::nanoTime;

    JvmPauses() {
        try {
            // ZGC and Shenandoah report their concurrent work as "Cycles", which do not stop the application.
            List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
                    .filter(collector -> !collector.getName().endsWith("Cycles"))
                    .toList();
            collectionNanos = () -> totalNanos(collectors);
            if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
                processorNanos = system::getProcessCpuTime;
            }
        } catch (LinkageError e) {
            LOG.debug("the module java.management or jdk.management is not available", e);
        }
    }

    private static long totalNanos(List<GarbageCollectorMXBean> collectors) {
        long millis = 0;
        for (int i = 0; i < collectors.size(); i++) {
            millis += Math.max(0, collectors.get(i).getCollectionTime());
        }
        return millis * 1_000_000;
    }

    long collectionNanos() {
        return collectionNanos.getAsLong();
    }

    long processorNanos() {
        return processorNanos.getAsLong();
    }
}

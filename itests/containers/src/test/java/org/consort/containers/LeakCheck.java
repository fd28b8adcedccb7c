package org.consort.containers;

import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.ref.WeakReference;
import java.lang.runtime.ObjectMethods;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.SynchronousQueue;
import java.util.stream.Stream;
import org.consort.processes.Await;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleWiring;

/** Detects resources that updated bundles leak: class loaders, threads, open files and sockets, and mapped files. */
final class LeakCheck {

    private static final int FILES_SLACK = 8;
    /**
     * The tolerated growth of direct memory. It is far less than the buffer pools of twenty leaked transports would
     * hold.
     */
    private static final long DIRECT_SLACK_BYTES = 1L << 25;

    private final List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
    private final long threads;
    private final long files;
    private final long directBytes;
    private final long mappings;

    LeakCheck() throws IOException {
        threads = threads();
        files = files();
        directBytes = directBytes();
        mappings = mappings();
    }

    /** Watches the class loader of the bundle's current revision, which is about to be replaced. */
    void watch(Bundle bundle) {
        loaders.add(new WeakReference<>(bundle.adapt(BundleWiring.class).getClassLoader()));
    }

    /** Returns how many class loaders of replaced revisions are still reachable. */
    private long loadersAlive() {
        Latest.link();
        System.gc();
        return loaders.stream().filter(loader -> loader.get() != null).count();
    }

    /** Counts the threads, except for idle threads in a node's pools, whose number varies with the load. */
    private static long threads() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> !isUnused(thread.getKey(), thread.getValue()))
                .count();
    }

    /** Returns true for an idle pool thread. Such a thread is in a timed wait, and ends if no task arrives. */
    private static boolean isUnused(Thread thread, StackTraceElement[] stack) {
        return thread.getName().matches("consort-.*-(callbacks|transfer|records|storage)")
                && Stream.of(stack)
                        .anyMatch(frame -> frame.getClassName().equals(SynchronousQueue.class.getName())
                                && frame.getMethodName().equals("poll"));
    }

    private static long files() throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            return open.count();
        }
    }

    /** Counts the memory mappings of Aeron's files, including files that have been deleted. */
    private static long mappings() throws IOException {
        try (Stream<String> maps = Files.lines(Path.of("/proc/self/maps"))) {
            return maps.filter(line -> line.contains("consort-aeron-")).count();
        }
    }

    /**
     * Returns the direct memory that Netty uses. The containers load Netty from the class path, so this value covers
     * all containers in this JVM.
     */
    private static long directBytes() {
        return PlatformDependent.usedDirectMemory();
    }

    /**
     * Waits until the replaced revisions have been garbage collected and resource usage has returned to its initial
     * level.
     */
    void awaitNone() throws Exception {
        Await.until(
                "no leak",
                () -> loadersAlive() == 0
                        && threads() <= threads
                        && files() <= files + FILES_SLACK
                        && mappings() <= mappings
                        && directBytes() <= directBytes + DIRECT_SLACK_BYTES,
                () -> loadersAlive() + " of " + loaders.size() + " class loaders live, threads " + threads
                        + " → " + threads() + " " + names() + ", mapped " + mappings + " → " + mappings()
                        + ", files " + files + " → " + files()
                        + ", direct memory " + directBytes
                        + " → " + directBytes());
    }

    private static List<String> names() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .sorted()
                .toList();
    }

    /**
     * A record whose methods are linked again before each check. JDK 17 keeps the component type of the record it
     * linked last, and with it that type's class loader (<a
     * href="https://bugs.openjdk.org/browse/JDK-8078641">JDK-8078641</a>). Linking this record displaces any record of
     * a replaced bundle. Later JDK versions hold the type through a soft reference.
     */
    private record Latest(LeakCheck component) {

        static void link() {
            try {
                MethodHandles.Lookup lookup = MethodHandles.lookup();
                MethodHandle getter =
                        lookup.findVirtual(Latest.class, "component", MethodType.methodType(LeakCheck.class));
                MethodType equals = MethodType.methodType(boolean.class, Latest.class, Object.class);
                ObjectMethods.bootstrap(lookup, "equals", equals, Latest.class, "component", getter);
                MethodType hashCode = MethodType.methodType(int.class, Latest.class);
                ObjectMethods.bootstrap(lookup, "hashCode", hashCode, Latest.class, "component", getter);
            } catch (Throwable e) {
                throw new AssertionError("the JDK's methods of records cannot be linked", e);
            }
        }
    }
}

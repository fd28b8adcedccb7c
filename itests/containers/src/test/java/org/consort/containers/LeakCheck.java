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

/** What updated bundles may leave behind: class loaders, threads, open files and sockets, mapped files. */
final class LeakCheck {

    private static final int FILES_SLACK = 8;
    /** Far less than what twenty transports' pools would hold. */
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

    /** This revision of the bundle is about to be replaced. */
    void watch(Bundle bundle) {
        loaders.add(new WeakReference<>(bundle.adapt(BundleWiring.class).getClassLoader()));
    }

    /** Class loaders of replaced revisions that something still refers to. */
    private long loadersAlive() {
        Latest.link();
        System.gc();
        return loaders.stream().filter(loader -> loader.get() != null).count();
    }

    /** Without the threads that wait in a node's pool, which come and go with the load. */
    private static long threads() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> !isUnused(thread.getKey(), thread.getValue()))
                .count();
    }

    /** A timed wait ends the thread if no task arrives. */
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

    /** Of Aeron's files, also of those that are deleted. */
    private static long mappings() throws IOException {
        try (Stream<String> maps = Files.lines(Path.of("/proc/self/maps"))) {
            return maps.filter(line -> line.contains("consort-aeron-")).count();
        }
    }

    /** Netty's, which containers have from their class path: one for all in this JVM. */
    private static long directBytes() {
        return PlatformDependent.usedDirectMemory();
    }

    /** Waits until nothing is left of what was replaced, but what the present revisions have too. */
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
     * A record whose methods are linked again and again. JDK 17 keeps the component type of the record it linked last,
     * and with it the class loader (<a href="https://bugs.openjdk.org/browse/JDK-8078641">JDK-8078641</a>): this takes
     * the place of a replaced bundle's. Later versions keep it by a soft reference.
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

package org.consort.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.Health.Problem;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ProblemCode;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.slf4j.Logger;

/**
 * Finds the threads that deliver configurations and events, and that a full heap has ended. They end if they have no
 * memory to log a failure. Declarative Services is not among them, because its executor replaces a thread at the next
 * task.
 */
final class FelixThreads {

    private static final Logger LOG = PlainTextLogger.of(FelixThreads.class);

    private static final String FILE_INSTALL = "org.apache.felix.fileinstall";

    private final BundleContext context;

    /** Why File Install does not run, from the beginning of its restart until that has succeeded. */
    private volatile Optional<String> restart = Optional.empty();

    FelixThreads(BundleContext context) {
        this.context = context;
    }

    /**
     * Restarts File Install if one of its threads has ended. It then reads all files again. The other bundles can't be
     * restarted safely, because components of the node would stop with them.
     */
    void repair() {
        Optional<Bundle> bundle = find(FILE_INSTALL);
        if (bundle.isEmpty() || (restart.isEmpty() && endedWatchers().isEmpty())) {
            restart = Optional.empty();
            return;
        }
        restart = Optional.of("is being restarted");
        LOG.warn("File Install is restarted, because a full heap has ended its threads");
        try {
            bundle.get().stop(Bundle.STOP_TRANSIENT);
            bundle.get().start(Bundle.START_TRANSIENT);
            restart = Optional.empty();
        } catch (BundleException | IllegalStateException e) {
            restart = Optional.of("can't be restarted (" + e + ")");
        }
    }

    List<Problem> problems() {
        List<Problem> found = new ArrayList<>();
        restart.or(() -> endedWatchers().stream().findFirst().map(name -> "has lost its thread '" + name + "'"))
                .map(why -> ProblemCode.COMPONENT_WAITING.of(
                        FILE_INSTALL,
                        "after a full heap, File Install " + why
                                + ", so changed files have no effect: if this persists, restart this node"))
                .ifPresent(found::add);
        Stream.concat(
                        ended("org.apache.felix.configadmin", "CM Configuration Updater", "CM Event Dispatcher"),
                        ended("org.apache.felix.framework", "FelixDispatchQueue", "FelixStartLevel"))
                .map(name -> ProblemCode.COMPONENT_FAILED.of(
                        name,
                        "a full heap has ended the thread '" + name
                                + "', so changes of configurations or bundles may have no effect: restart this node"))
                .forEach(found::add);
        return found;
    }

    private List<String> endedWatchers() {
        String folders = Objects.toString(context.getProperty("felix.fileinstall.dir"), "");
        // Without the property, File Install watches a default folder, or one that an environment variable names.
        String[] names = Stream.of(folders.split(","))
                .map(folder -> "fileinstall-" + folder.trim())
                .toArray(String[]::new);
        return ended(FILE_INSTALL, names).toList();
    }

    /** Returns the names with which no thread's name begins, if the bundle is active. */
    private Stream<String> ended(String bundle, String... names) {
        if (find(bundle).filter(found -> found.getState() == Bundle.ACTIVE).isEmpty()) {
            return Stream.empty();
        }
        List<String> running = runningThreads();
        return Stream.of(names).filter(name -> running.stream().noneMatch(thread -> thread.startsWith(name)));
    }

    private static List<String> runningThreads() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] threads = new Thread[2 * root.activeCount()];
        return Stream.of(threads)
                .limit(root.enumerate(threads))
                .map(Thread::getName)
                .toList();
    }

    private Optional<Bundle> find(String name) {
        return Stream.of(context.getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()))
                .findFirst();
    }
}

package org.consort.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.consort.launcher.client.HandOver;
import org.consort.launcher.client.SavedStates;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.launch.Framework;

/**
 * The second phase of a planned stop, in which the bundles stop, and the groups in memory save their state. The process
 * does not exit while a group is saving.
 *
 * <p>The node announces each group to this service, which has the property {@code consort.saving=true}, with two
 * futures. The first fails as soon as an attempt to save has failed. The second completes when the state is saved, and
 * fails when it is given up. The service has a generic type because the launcher shares only the JDK's types with
 * bundles.
 */
final class SavePhase implements BiConsumer<CompletableFuture<?>, CompletableFuture<?>> {
    /**
     * How long the framework may take to stop while no group is saving. A node waits five seconds for its groups to
     * agree on a view without it, and transports and logs need some additional time.
     */
    private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long REPORT_MILLIS = 1_000;

    private final Framework framework;
    private final Path home;
    private final List<CompletableFuture<?>> saves = new CopyOnWriteArrayList<>();

    /** Registers the service, and deletes the report of an earlier run. */
    SavePhase(Framework framework, Path home) throws IOException {
        this.framework = framework;
        this.home = home;
        Files.deleteIfExists(home.resolve(SavedStates.FAILURE_FILE));
        framework
                .getBundleContext()
                .registerService(BiConsumer.class, this, new Hashtable<>(Map.of("consort.saving", true)));
    }

    @Override
    public void accept(CompletableFuture<?> firstAttempt, CompletableFuture<?> saved) {
        saves.add(saved);
        firstAttempt.exceptionally(failure -> {
            report(SavedStates.FAILURE_FILE, String.valueOf(failure.getMessage()));
            return null;
        });
    }

    /** Waits until the framework has stopped, or has used up its time. Returns false if a state was given up. */
    boolean await() throws IOException, InterruptedException {
        long idleSinceNanos = System.nanoTime();
        while (framework.waitForStop(REPORT_MILLIS).getType() == FrameworkEvent.WAIT_TIMEDOUT
                && System.nanoTime() - idleSinceNanos < STOP_NANOS) {
            if (!saves.stream().allMatch(CompletableFuture::isDone)) {
                idleSinceNanos = System.nanoTime();
                report(HandOver.PROGRESS_FILE, "leaving the groups, and saving the state of those in memory");
            }
        }
        boolean isSaved = saves.stream().allMatch(each -> each.isDone() && !each.isCompletedExceptionally());
        if (isSaved) {
            Files.deleteIfExists(home.resolve(SavedStates.FAILURE_FILE));
        } else {
            report(SavedStates.FAILURE_FILE, "the state of a group could not be saved; the log has the reason");
        }
        return isSaved;
    }

    private void report(String file, String text) {
        try {
            Files.writeString(home.resolve(file), text + "\n");
        } catch (IOException e) {
            // On a full disk, the file is created but stays empty, which is enough for the command that waits.
            System.err.println("consort: " + text);
        }
    }
}

package org.consort.containers;

import java.lang.reflect.Field;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureChange;
import org.consort.feature.Features;
import org.consort.spi.feature.FeatureBackend;
import org.consort.spi.feature.FeatureRuntime;
import org.consort.spi.feature.FeatureTask;
import org.consort.spi.feature.StoredFeatures;

/** Like {@link EntryScripts}, for the model {@code features}, which is an add-on. */
final class FeaturesScript implements FeatureRuntime {

    private boolean hangs;

    static void run(EntryRecorder group) {
        FeaturesScript runtime = new FeaturesScript();
        group.api(0, FeatureBackend.class).attach(runtime);
        var second = group.api(1, FeatureBackend.class).attach(runtime);
        group.settle();
        Features features = group.api(0, Features.class);
        group.settled(features.submit(atFixedTime(FeatureChange.install(archive(1)))));
        group.settled(
                features.submit(atFixedTime(FeatureChange.update(archive(2)).where("name=m0"))));
        group.settled(features.submit(atFixedTime(FeatureChange.remove("name").dryRun())));
        runtime.hangs = true;
        features.submit(atFixedTime(FeatureChange.update(archive(3)).timeout(Duration.ofSeconds(1))));
        group.settle();
        group.pass(200);
        second.close();
        group.settle();
    }

    private static FeatureArchive archive(int version) {
        return FeatureArchive.builder("group:name:" + version, "{}")
                .bundle("group:bundle:" + version, new byte[] {(byte) version})
                .build();
    }

    /** A change takes its time from the JVM's clock. */
    private static FeatureChange atFixedTime(FeatureChange change) {
        try {
            Field time = FeatureChange.class.getDeclaredField("time");
            time.setAccessible(true);
            time.set(change, Instant.parse("2004-08-01T12:00:00Z"));
            return change;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    @Override
    public CompletableFuture<Optional<StoredFeatures>> storedAfter(long revision) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public CompletableFuture<Integer> prepare(FeatureTask task) {
        return hangs ? new CompletableFuture<>() : CompletableFuture.completedFuture(1);
    }

    @Override
    public CompletableFuture<Void> start(FeatureTask task) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> commit(FeatureTask task) {
        return CompletableFuture.completedFuture(null);
    }
}

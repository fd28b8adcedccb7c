package org.consort.deployer;

import static org.consort.deployer.TestJar.bundle;
import static org.consort.deployer.TestJar.component;
import static org.consort.deployer.TestJar.library;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.consort.spi.feature.FeatureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests deployments of bundles that block while they start or stop. */
@Tag("full")
class BlockingTest extends EmbeddedFelix {

    @Test
    void blocked_activator_is_interrupted_at_the_timeout() {
        scripts.put("start shop 1", bundle -> new CountDownLatch(1).await());
        assertFails(
                runtime.start(brief(task(feature("shop", bundle("shop", 1))))),
                "bundle shop 1.0.0 did not start in time");
        runtime.commit(task()).join();
        assertBundles();
    }

    @Test
    void blocked_component_is_interrupted_when_the_task_is_cancelled() throws Exception {
        scripts.put("activate shop 1", bundle -> new CountDownLatch(1).await());
        CompletableFuture<Void> started = runtime.start(task(feature("shop", component("shop", ""))));
        AWAIT.until("it blocks", () -> events.contains("activate shop 1"));
        started.cancel(false);

        runtime.commit(task()).get(LONG.toSeconds() / 2, TimeUnit.SECONDS);
        assertBundles();
    }

    @Test
    void rollback_and_later_deployments_succeed_while_a_bundle_is_quarantined() {
        TestJar middle = bundle("middle", 1).imports("api").exports("middle");
        FeatureTask first = deploy(feature(
                "shop",
                library("api", 1).exports("api"),
                middle,
                bundle("shop", 1).imports("middle")));
        scripts.put("start shop 2", bundle -> block());
        startUntil(
                "start shop 2",
                task(feature(
                        "shop",
                        library("api", 2).exports("api"),
                        middle,
                        bundle("shop", 2).imports("middle"))));

        runtime.commit(first).join();
        assertBundles(
                "api 1 active",
                "middle 1 active",
                "shop 1 active",
                "api 2 resolved",
                "middle 1 resolved",
                "shop 2 blocked");

        deploy(feature(
                "shop",
                library("api", 3).exports("api"),
                middle,
                bundle("shop", 3).imports("middle")));
        unblock();
        AWAIT.until(
                "it is cleaned up",
                () -> bundles().equals(List.of("api 3 active", "middle 1 active", "shop 3 active")));
        assertTrue(events.contains("stop shop 2"));
    }

    @Test
    void bundle_that_blocks_in_stop_is_still_replaced_and_a_rollback_starts_a_second_instance_of_it() {
        FeatureTask first = deploy(feature("shop", bundle("shop", 1)));
        scripts.put("stop shop 1", bundle -> block());
        FeatureTask second = task(feature("shop", bundle("shop", 2)));
        runtime.start(new FeatureTask(second.all(), second.selected(), second.jars(), Duration.ofSeconds(4)))
                .join();
        assertBundles("shop 1 blocked", "shop 2 active");

        runtime.commit(first).join();
        assertBundles("shop 1 blocked", "shop 1 active");
        unblock();
        AWAIT.until("it is cleaned up", () -> bundles().equals(List.of("shop 1 active")));
    }

    @Test
    void bundle_whose_stop_method_throws_is_still_uninstalled() {
        deploy(feature("shop", bundle("shop", 1)));
        scripts.put("stop shop 1", bundle -> {
            throw new IllegalStateException("broken");
        });
        deploy();
        assertBundles();
    }

    @Test
    void commit_still_starts_the_other_bundles_if_one_bundle_blocks_while_starting() {
        scripts.put("start a 1", bundle -> new CountDownLatch(1).await());
        assertFails(
                runtime.commit(brief(task(feature("a", bundle("a", 1)), feature("b", bundle("b", 1))))),
                "bundle a 1.0.0 did not start");
        assertBundles("a 1 resolved", "b 1 active");
    }

    @Test
    void bundle_that_finishes_starting_after_the_timeout_is_kept_if_still_wanted() {
        scripts.put("start shop 1", bundle -> block());
        FeatureTask task = task(feature("shop", bundle("shop", 1)));
        assertFails(runtime.commit(brief(task)), "did not start in time");
        unblock();
        AWAIT.until("it has started", () -> bundles().equals(List.of("shop 1 active")));

        runtime.commit(task).join();
        AWAIT.until("one copy runs", () -> bundles().equals(List.of("shop 1 active")));
    }

    private void startUntil(String event, FeatureTask task) {
        CompletableFuture<Void> started = runtime.start(task);
        AWAIT.until(event, () -> events.contains(event));
        started.cancel(false);
    }
}

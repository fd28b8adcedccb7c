package org.consort.deployer;

import static org.consort.deployer.TestJar.bundle;
import static org.consort.deployer.TestJar.component;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.consort.feature.FeatureDefinition;
import org.consort.service.Replicated;
import org.consort.service.Services;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HealthTest extends EmbeddedFelix {

    private static final String PROVIDES_CHECK =
            "<service><provide interface='" + HealthCheck.class.getName() + "'/></service>";

    /** A replicated service. */
    public interface Counter {
        int next();
    }

    private static final class PlainCounter implements Counter, Replicated {
        private int value;

        @Override
        public int next() {
            return ++value;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            out.write(value);
        }

        @Override
        public void load(InputStream in) throws IOException {
            value = in.read();
        }
    }

    @Test
    void exception_in_an_activator_fails_the_start_immediately() {
        scripts.put("start shop 1", bundle -> {
            throw new IllegalStateException("no database");
        });
        assertFails(
                runtime.start(task(feature("shop", bundle("shop", 1), bundle("next", 1)))),
                "failed to start",
                "no database");
        assertEquals(List.of("start shop 1"), events);
    }

    @Test
    void health_check_is_repeated_until_it_passes() {
        AtomicInteger calls = new AtomicInteger();
        deploy(checkedBy(() -> new Result(
                calls.incrementAndGet() < 3 ? Result.Status.TEMPORARILY_UNAVAILABLE : Result.Status.WARN, "")));
        assertEquals(3, calls.get());
    }

    @Test
    @Tag("full")
    void failing_health_check_fails_the_start_of_its_feature_but_not_a_commit_or_other_features() {
        FeatureDefinition shop = checkedBy(() -> new Result(Result.Status.CRITICAL, "no stock"));
        assertFails(
                runtime.start(brief(task(shop))),
                "bundle shop 1.0.0 is not healthy: health check stock reports CRITICAL: no stock");

        runtime.commit(task(shop)).join();
        deploy(shop, feature("other", bundle("other", 1)));
    }

    @Test
    @Tag("full")
    void health_check_that_throws_makes_its_bundle_unhealthy() {
        FeatureDefinition shop = checkedBy(() -> {
            throw new IllegalStateException("broken");
        });
        assertFails(runtime.start(brief(task(shop))), "health check stock threw", "broken");
    }

    @Test
    @Tag("full")
    void health_check_that_blocks_makes_its_bundle_unhealthy() {
        FeatureDefinition shop = checkedBy(() -> {
            block();
            return new Result(Result.Status.OK, "");
        });
        assertFails(runtime.start(brief(task(shop))), "a health check of bundle shop 1.0.0 did not return in time");
        runtime.commit(task()).join();
        assertBundles();
    }

    @Test
    @Tag("full")
    void a_component_that_fails_to_activate_is_unhealthy() {
        scripts.put("activate shop 1", bundle -> {
            throw new IllegalStateException("no database");
        });
        assertFails(
                runtime.start(brief(task(feature("shop", component("shop", ""))))),
                "component shop failed to activate");
    }

    @Test
    @Tag("full")
    void unsatisfied_reference_fails_the_start_only_if_its_component_is_a_health_check() {
        String reference = "<reference name='database' interface='absent.Database'/>";
        deploy(feature("shop", component("idle", reference), component("fine", PROVIDES_CHECK)));
        assertFails(
                runtime.start(brief(task(feature("shop", component("check", PROVIDES_CHECK + reference))))),
                "health check check waits for its references [database]");
    }

    @Test
    @Tag("full")
    void start_needs_a_ready_replica_of_an_exported_service_and_prepare_counts_affected_primaries() {
        Map<String, Object> properties = Map.of(
                "service.exported.interfaces",
                "*",
                "service.exported.configs",
                "consort.hot-standby",
                "consort.group",
                "main");
        PlainCounter counter = new PlainCounter();
        scripts.put(
                "start shop 1", bundle -> bundle.registerService(Counter.class, counter, new Hashtable<>(properties)));
        FeatureDefinition shop = feature("shop", bundle("shop", 1));
        String name = Counter.class.getCanonicalName();
        assertFails(runtime.start(brief(task(shop))), "replicated service " + name + " is not ready");

        CompletableFuture<Void> committed = runtime.commit(task(shop));
        group.get(Services.class).replicate(Counter.class, name, counter).hotStandby();
        committed.join();
        assertEquals(
                1, runtime.prepare(task(feature("shop", bundle("shop", 2)))).join());
        assertEquals(
                0,
                runtime.prepare(task(shop, feature("other", bundle("other", 1))))
                        .join());
    }

    private FeatureDefinition checkedBy(HealthCheck check) {
        scripts.put(
                "start shop 1",
                bundle -> bundle.registerService(
                        HealthCheck.class, check, new Hashtable<>(Map.of(HealthCheck.NAME, "stock"))));
        return feature("shop", bundle("shop", 1));
    }
}

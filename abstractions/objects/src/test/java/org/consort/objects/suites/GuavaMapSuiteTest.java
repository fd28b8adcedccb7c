package org.consort.objects.suites;

import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import java.util.Map;
import java.util.stream.Stream;
import junit.framework.TestSuite;
import org.consort.junit.ConsortExtension;
import org.consort.objects.DistributedMap;
import org.junit.internal.runners.JUnit38ClassRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.runner.Request;

/** Runs Guava's contract tests for {@code ConcurrentMap} and its views against the distributed map. */
class GuavaMapSuiteTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    @Tag("full")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void distributed_map_passes_the_concurrent_map_contract_tests(boolean isLocal) {
        TestSuite suite = ConcurrentMapTestSuiteBuilder.using(new TestStringMapGenerator() {
                    @Override
                    protected Map<String, String> create(Map.Entry<String, String>[] entries) {
                        var whole = DistributedMap.of(consort.group("a"), "m", String.class, String.class);
                        Map<String, String> map = isLocal ? whole.local() : whole;
                        map.clear();
                        Stream.of(entries).forEach(entry -> map.put(entry.getKey(), entry.getValue()));
                        return map;
                    }
                })
                .named("DistributedMap")
                .withFeatures(
                        MapFeature.GENERAL_PURPOSE, CollectionFeature.SUPPORTS_ITERATOR_REMOVE, CollectionSize.ANY)
                .createTestSuite();
        JUnit4Suite.run(Request.runner(new JUnit38ClassRunner(suite)), 900);
    }
}

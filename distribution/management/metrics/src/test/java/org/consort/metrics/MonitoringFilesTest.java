package org.consort.metrics;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consort.commands.Extension;
import org.consort.internal.NameSuggestions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** The dashboard, the alerts and the manual use the names of existing metrics. */
@EnabledIf("hasAddons")
class MonitoringFilesTest {

    private static final Path SHIPPED = Path.of("../../src/main/deployment/monitoring");
    private static final Path MANUAL = Path.of("../../../docs/operations/monitoring.md");
    private static final Path REFERENCE = Path.of("../../../docs/reference/metrics.md");
    private static final Pattern METRIC = Pattern.compile("\\b(?:consort|jvm|process)_[a-z_]+\\b");

    /**
     * Returns true if the add-ons are present. The test needs them, because the monitoring files also use their gauges.
     */
    static boolean hasAddons() {
        return Files.exists(Path.of("../../addons/pom.xml"));
    }

    /**
     * Returns the names of all existing metrics. {@link MetricCatalogueTest} checks that a scrape contains these
     * metrics.
     */
    private static Set<String> known() {
        Set<String> known = PrometheusMetrics.names();
        ServiceLoader.load(Extension.class)
                .forEach(extension -> extension.gauges().forEach(gauge -> known.add(gauge.name())));
        JvmMetrics.read()
                .forEach(of -> known.add(of.getMetadata().getName() + (of instanceof CounterSnapshot ? "_total" : "")));
        return known;
    }

    private static Set<String> named(String text) {
        return METRIC.matcher(text).results().map(MatchResult::group).collect(Collectors.toCollection(TreeSet::new));
    }

    private static void assertKnown(Set<String> names) {
        Set<String> known = known();
        for (String name : names) {
            String family = name.replaceFirst("_(bucket|sum|count)$", "");
            assertTrue(
                    known.contains(name) || known.contains(family),
                    "no metric " + name + "; nearest: " + NameSuggestions.to(name, known));
        }
    }

    @Test
    void dashboard_queries_only_existing_metrics() throws IOException {
        List<String> queries = new ArrayList<>();
        try (JsonParser json = new JsonFactory()
                .createParser(SHIPPED.resolve("grafana-dashboard.json").toFile())) {
            while (json.nextToken() != null) {
                if (json.currentToken() == JsonToken.FIELD_NAME
                        && Set.of("expr", "query").contains(json.currentName())) {
                    queries.add(String.valueOf(json.nextTextValue()));
                }
            }
        }
        assertTrue(queries.size() > 30, queries.toString());
        assertKnown(named(String.join(" ", queries)));
    }

    @Test
    void each_alert_uses_existing_metrics_and_has_a_remedy_in_the_manual() throws IOException {
        String manual = Files.readString(MANUAL);
        assertKnown(named(manual));
        for (Map<?, ?> rule : alerts()) {
            Set<String> asked = named(String.valueOf(rule.get("expr")));
            assertTrue(!asked.isEmpty(), rule.toString());
            assertKnown(asked);
            assertTrue(manual.contains("| `" + rule.get("alert") + "` |"), "no remedy for " + rule.get("alert"));
            assertTrue(Set.of("critical", "warning").contains(((Map<?, ?>) rule.get("labels")).get("severity")));
        }
    }

    @Test
    void the_documents_name_only_metrics_that_exist() throws IOException {
        assertKnown(named(Files.readString(REFERENCE) + Files.readString(MANUAL)));
    }

    private static List<Map<?, ?>> alerts() throws IOException {
        Yaml yaml = new Yaml(new SafeConstructor(new LoaderOptions()));
        Map<?, ?> file = yaml.load(Files.readString(SHIPPED.resolve("prometheus-alerts.yaml")));
        List<Map<?, ?>> rules = new ArrayList<>();
        for (Object group : (List<?>) file.get("groups")) {
            ((List<?>) ((Map<?, ?>) group).get("rules")).forEach(rule -> rules.add((Map<?, ?>) rule));
        }
        assertTrue(rules.size() > 10, rules.toString());
        return rules;
    }
}

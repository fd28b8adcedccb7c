package org.consort.deployer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.osgi.service.feature.BuilderFactory;
import org.osgi.service.feature.Feature;
import org.osgi.service.feature.FeatureExtension;
import org.osgi.service.feature.FeatureService;

/** Compares our reader with Apache Felix's implementation of the OSGi Feature Service. */
class FeatureServiceCompatibilityTest {

    private final FeatureService felix =
            ServiceLoader.load(FeatureService.class).findFirst().orElseThrow();

    @Test
    void our_reader_and_felix_read_the_documented_example_feature_identically() throws IOException {
        String json = Files.readString(Path.of("../../../../docs/templates/feature/checks.json"));
        assertEquivalent(felix.readFeature(new StringReader(json)), FeatureDocument.parse("checks.json", json));
    }

    @Test
    void our_reader_accepts_the_documents_that_felix_writes() throws IOException {
        BuilderFactory builders = felix.getBuilderFactory();
        Feature feature = builders.newFeatureBuilder(felix.getID("com.example", "shop", "1.0", "osgifeature"))
                .setName("Shop")
                .setDescription("Sells things")
                .setDocURL("https://example.com")
                .setLicense("Apache-2.0")
                .setSCM("url=https://example.com/shop.git")
                .setVendor("Example")
                .setComplete(true)
                .addCategories("retail")
                .addVariable("unused", "x")
                .addBundles(
                        builders.newBundleBuilder(felix.getID("com.example", "api", "1.0"))
                                .addMetadata("com.example.order", 1)
                                .build(),
                        builders.newBundleBuilder(felix.getID("com.example", "core", "1.0", "jar", "linux"))
                                .build())
                .addConfigurations(
                        builders.newConfigurationBuilder("com.example.shop")
                                .addValues(Map.of("port", 8080, "open", true, "tags", new String[] {"a", "b"}))
                                .build(),
                        builders.newConfigurationBuilder("com.example.till", "first")
                                .addValue("float", 2.5)
                                .build())
                .addExtensions(builders.newExtensionBuilder(
                                "com.example.notes", FeatureExtension.Type.TEXT, FeatureExtension.Kind.OPTIONAL)
                        .addText("hello")
                        .build())
                .build();
        StringWriter json = new StringWriter();
        felix.writeFeature(feature, json);

        assertEquivalent(feature, FeatureDocument.parse("shop.json", json.toString()));
    }

    /**
     * If this test fails after an upgrade of Felix's Feature Service, consider using that library instead of our reader
     * (ADR 45).
     */
    @Test
    void felix_silently_drops_bundles_and_rejects_typed_variables_unlike_our_reader() throws IOException {
        String plain = "{\"id\": \"g:a:1\", \"bundles\": [\"g:b:1\"]}";
        assertEquals(List.of(), felix.readFeature(new StringReader(plain)).getBundles());
        assertEquals(1, FeatureDocument.parse("plain", plain).bundles().size());

        String mistyped = "{\"id\": \"g:a:1\", \"bundels\": [{\"id\": \"g:b:1\"}]}";
        assertEquals(List.of(), felix.readFeature(new StringReader(mistyped)).getBundles());
        assertThrows(IOException.class, () -> FeatureDocument.parse("mistyped", mistyped));

        String typed = """
                {"id": "g:a:1", "variables": {"port": 80}, "configurations": {"p": {"port:Integer": "${port}"}}}""";
        assertThrows(Exception.class, () -> felix.readFeature(new StringReader(typed)));
        assertEquals(
                Map.of("p", Map.of("port", 80)),
                FeatureDocument.parse("typed", typed).configurations());
    }

    private static void assertEquivalent(Feature expected, FeatureDocument actual) {
        assertEquals(expected.getID().toString(), actual.id());
        assertEquals(
                expected.getBundles().stream()
                        .map(each -> each.getID().toString())
                        .toList(),
                actual.bundles().stream().map(FeatureDocument.BundleEntry::id).toList());
        assertEquals(
                expected.getConfigurations().keySet(), actual.configurations().keySet());
        expected.getConfigurations()
                .forEach((pid, configuration) -> assertTrue(
                        FeatureConfigurations.same(
                                configuration.getValues(),
                                actual.configurations().get(pid)),
                        pid));
    }
}

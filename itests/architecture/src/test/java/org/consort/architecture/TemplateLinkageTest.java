package org.consort.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.consort.architecture.planted.Unpromised;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.osgi.framework.Version;
import org.osgi.framework.VersionRange;

/**
 * Checks that a module that was written from a template can't resolve and then fail to link. All that it links to must
 * be stable, or guarded by an import range.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TemplateLinkageTest {
    private static final String ADVICE = "neither in api/stable-api.txt nor in api/versioned-api.txt";

    private final List<Class<?>> versioned = PromisedTypes.versioned();
    private final StableApi promised =
            new StableApi(Stream.concat(PromisedTypes.stableInCore().stream(), versioned.stream())
                    .toList());
    private final List<Path> templates = Module.files(Repository.root().resolve("docs/templates"));

    /** Leaves out the Spring sample, which needs a web framework to compile, and is not a bundle. */
    @Test
    @Tag("full")
    void templates_link_only_to_stable_or_versioned_elements(@TempDir Path classes) {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8", "-d", classes.toString()));
        templates.stream()
                .filter(file ->
                        Repository.name(file).matches("docs/templates/(?!spring-boot|vertx).*/src/main/.*\\.java"))
                .forEach(file -> arguments.add(file.toString()));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));

        assertEquals(0, status, errors.toString(StandardCharsets.UTF_8));
        assertEquals(Set.of(), new Linkage(importer -> importer.importPath(classes)).outside(promised), ADVICE);
    }

    /** By default, bnd imports a package from the version that it has compiled with, up to the next major version. */
    @Test
    void templates_leave_the_import_ranges_to_bnd() {
        List<Path> poms =
                templates.stream().filter(file -> file.endsWith("pom.xml")).toList();

        assertFalse(poms.isEmpty());
        for (Path pom : poms) {
            assertFalse(
                    Repository.text(pom).matches("(?s).*(Import-Package:[^\\n]*version|-consumer-policy).*"),
                    Repository.name(pom));
        }
    }

    @Test
    void library_that_protocols_copy_into_their_bundles_links_only_to_stable_elements() {
        Path classes = Repository.root().resolve("protocols/views/target/classes");

        assertEquals(
                Set.of(),
                new Linkage(importer -> importer.importPath(classes))
                        .outside(new StableApi(PromisedTypes.stableInCore())),
                "not in api/stable-api.txt");
    }

    List<Path> frozenBundles() {
        return Module.files(Repository.root().resolve("itests/containers/src/test/resources/templates")).stream()
                .filter(file -> file.toString().endsWith(".jar"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("frozenBundles")
    @Tag("full")
    void frozen_bundle_links_only_to_what_is_stable_or_guarded_by_its_import_range(Path file) throws IOException {
        try (JarFile jar = new JarFile(file.toFile())) {
            assertEquals(Set.of(), new Linkage(importer -> importer.importJar(jar)).outside(promised), ADVICE);

            String imports = jar.getManifest().getMainAttributes().getValue("Import-Package");
            versioned.stream()
                    .map(Class::getPackageName)
                    .distinct()
                    .filter(name -> imports.contains(name + ";"))
                    .map(name -> new VersionRange(Module.versionOf(name, imports)))
                    .forEach(range ->
                            assertEquals(new Version(range.getLeft().getMajor() + 1, 0, 0), range.getRight(), imports));
        }
    }

    @Test
    void provisional_types_calls_and_overrides_are_reported() {
        assertEquals(
                Set.of(
                        "org.consort.spi.Timelines.forces(long)",
                        "org.consort.spi.protocol.ProtocolFactory.isDeterministic()",
                        "org.consort.spi.protocol.VoterSet"),
                new Linkage(importer -> importer.importClasses(Unpromised.class)).outside(promised));
    }
}

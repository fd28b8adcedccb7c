package org.consort.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The rules of the contribution guide that can be checked automatically. */
class StyleTest {

    private static final List<SourceFile> MAIN = Sources.of(Repository.modules(), Module::mainSources);
    private static final List<SourceFile> TESTS = Sources.of(Repository.modules(), Module::testSources);
    private static final List<SourceFile> ALL =
            Stream.concat(MAIN.stream(), TESTS.stream()).toList();

    @Test
    void style_checks_find_main_and_test_sources_to_check() {
        assertTrue(MAIN.size() > 40, "only " + MAIN.size() + " main sources found");
        assertTrue(TESTS.size() > 5, "only " + TESTS.size() + " test sources found");
    }

    /**
     * Prints warnings about long files, long methods and long parameter lists. These do not fail the build, because a
     * hard limit would force code that belongs together to be split.
     */
    @AfterAll
    static void warn_about_sizes() {
        Stream.of(Sources.longFiles(ALL), Sources.longMethods(ALL), Sources.wideMethods(ALL))
                .flatMap(List::stream)
                .forEach(finding -> System.out.println("[WARNING] " + finding + ": does it have one job?"));
    }

    @Test
    void no_type_has_a_vague_name_such_as_manager_or_util() {
        assertEquals(List.of(), Sources.emptyNames(ALL));
    }

    @Test
    void no_test_calls_sleep() {
        List<SourceFile> testCode = new ArrayList<>(TESTS);
        testCode.addAll(
                Sources.of(Repository.modules(module -> module.path().startsWith("itests/")), Module::mainSources));

        assertEquals(List.of(), Sources.sleeps(testCode));
    }

    @Test
    void only_the_host_the_node_module_and_the_transports_use_synchronized() {
        List<SourceFile> others = Sources.of(
                Repository.modules(module -> !module.path().equals(Module.HOST)
                        && !module.path().equals(Module.NODE)
                        && !module.path().startsWith("transports/")),
                Module::mainSources);

        assertFalse(others.isEmpty());
        List<String> monitors = new ArrayList<>(Sources.monitors(others));
        // This monitor belongs to Felix's Config Admin.
        monitors.remove("distribution/addons/config/src/main/java/org/consort/config/OwnWrites.java");
        // A lock allocates memory to wait, and the timers must wait while the heap is full.
        assertEquals(List.of("api/src/main/java/org/consort/internal/Timers.java"), monitors);
    }

    @Test
    void every_public_type_and_method_of_an_exported_package_has_a_javadoc_summary() {
        Set<String> exported = new TreeSet<>();
        packageInfos().filter(Sources::isExported).forEach(info -> exported.add(packageOf(info)));
        List<SourceFile> visible =
                MAIN.stream().filter(file -> exported.contains(packageOf(file))).toList();

        assertTrue(exported.contains("org.consort.spi.protocol"), "exported packages: " + exported);
        assertEquals(List.of(), Sources.undocumented(visible));
    }

    @Test
    void every_package_is_described_and_null_marked() {
        Set<String> described = new TreeSet<>();
        packageInfos()
                .filter(info -> Sources.hasAnnotation(info, "NullMarked") && !Sources.lacksPackageSummary(info))
                .forEach(info -> described.add(packageOf(info)));
        Set<String> missing = new TreeSet<>();
        MAIN.forEach(file -> missing.add(packageOf(file)));
        missing.removeAll(described);

        assertTrue(described.size() > 3, "packages found: " + described);
        assertEquals(Set.of(), missing);
    }

    @Test
    void every_exported_package_has_a_version() {
        assertEquals(
                List.of(),
                packageInfos()
                        .filter(Sources::isExported)
                        .filter(info -> !Sources.hasAnnotation(info, "Version"))
                        .map(SourceFile::name)
                        .toList());
    }

    private static Stream<SourceFile> packageInfos() {
        return MAIN.stream().filter(file -> file.name().endsWith("package-info.java"));
    }

    private static String packageOf(SourceFile file) {
        return String.valueOf(file.unit().getPackageName());
    }
}

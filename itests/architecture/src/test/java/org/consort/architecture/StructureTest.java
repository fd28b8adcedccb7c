package org.consort.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Checks the layering of the modules. The classes are imported into instance fields of a single test instance rather
 * than into static fields, so that an import error is reported directly and not as a class initialization error.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StructureTest {

    private static final Pattern OURS = Pattern.compile("org\\.consort[\\w.]*");

    private final List<Module> modules =
            Repository.modules(module -> !module.mainSources().isEmpty());
    private final JavaClasses together = new ClassFileImporter()
            .importPaths(modules.stream().map(Module::classFolder).toList());
    private final Map<Module, JavaClasses> all = byModule();

    @Test
    void classes_of_every_module_with_sources_are_imported_for_the_checks() {
        assertTrue(all.keySet().stream().anyMatch(module -> module.path().equals(Module.API)), "no api found");
        all.forEach((module, classes) -> assertFalse(classes.isEmpty(), "no classes found of " + module));
    }

    @Test
    void modules_depend_only_on_the_api_and_on_explicitly_allowed_modules() {
        assertEquals(List.of(), Dependencies.againstDirection(all));
    }

    @Test
    void no_package_is_split_over_modules() {
        assertEquals(List.of(), Dependencies.split(all));
    }

    @Test
    void packages_depend_on_each_other_without_cycles() {
        assertEquals(List.of(), Dependencies.cycles(together));
    }

    @Test
    void state_machines_use_no_clock_randomness_thread_lock_socket_file_or_logger() {
        List<JavaClass> machines = new ArrayList<>();
        all.forEach((module, classes) -> {
            if (module.isMachine()) {
                // Two packages are exempt. The Remote Services provider (osgi) is a client of the API that logs and has
                // timeouts, and no state machine calls it. The release package computes fingerprints from class files,
                // on the application's thread.
                classes.stream()
                        .filter(type -> !type.getPackageName().equals("org.consort.services.osgi"))
                        .filter(type -> !type.getPackageName().equals("org.consort.services.release"))
                        .forEach(machines::add);
            }
            classes.stream()
                    .filter(type -> type.getPackageName().equals("org.consort.host.admission.policy"))
                    .forEach(machines::add);
        });

        assertFalse(machines.isEmpty(), "no machine found");
        assertEquals(List.of(), Purity.violations(machines));
    }

    @Test
    void code_on_application_threads_waits_for_futures_only_through_the_blocking_class() {
        assertEquals(
                List.of(),
                all.keySet().stream()
                        .filter(Waiting::appliesTo)
                        .flatMap(module -> Waiting.violations(all.get(module)).stream())
                        .toList());
    }

    @Test
    void http_handlers_access_protected_resources_only_through_their_per_client_guard_classes() {
        Map<String, String> guards = Map.of(
                ".database.ExtendedDatabase.",
                "ClientDatabase",
                ".database.Database.",
                "ClientDatabase",
                ".scheduler.Scheduler.submit(",
                "ClientScheduler",
                ".FeatureReader.read(",
                "ClientDeployer",
                ".Features.submit(",
                "ClientDeployer",
                ".DeploymentProgress.<init>(",
                "ClientDeployer",
                ".GroupAdmin.changeStack(",
                "ApiRequest",
                ".GroupAdmin.raiseVersionLevels(",
                "ApiRequest",
                ".GroupAdmin.changeVoters(",
                "ApiRequest");
        Set<String> users = new TreeSet<>();
        for (JavaClass type : Repository.modules(
                        module -> module.path()
                                .matches(
                                        "distribution/management/(commands|http)|distribution/addons/(standby|features/commands|scheduler/commands)"))
                .stream()
                .flatMap(module -> all.get(module).stream())
                .filter(type -> type.getPackageName().matches(".*\\.(commands|http|standby)"))
                // StandbyHandOver has no HTTP route. StandbyExtension serves only a list and gauges, which every client
                // may read.
                .filter(type -> !type.getName().matches(".*\\.Standby(HandOver|Extension).*"))
                .toList()) {
            type.getAccessesFromSelf()
                    .forEach(access -> guards.forEach((resource, guard) -> {
                        if (access.getTarget().getFullName().contains(resource)) {
                            assertEquals(guard, type.getSimpleName(), access.getDescription());
                            users.add(guard);
                        }
                    }));
        }

        assertEquals(
                Repository.hasAddons() ? Set.copyOf(guards.values()) : Set.of("ApiRequest", "ClientDatabase"), users);
    }

    /**
     * Statistics are for display only. Code that makes decisions must use {@code Group.status()} or another typed
     * method of {@code Group}.
     */
    @Test
    void group_statistics_are_read_only_by_code_that_displays_them() {
        Set<String> readers = new TreeSet<>();
        all.forEach((module, classes) -> classes.stream()
                .filter(type -> !module.path().startsWith("itests"))
                .filter(type -> type.getAccessesFromSelf().stream()
                        .anyMatch(access -> access.getTarget().getFullName().equals("org.consort.Group.statistics()")))
                .forEach(type -> readers.add(type.getSimpleName())));

        // The view only forwards the call.
        readers.remove("NonBlockingGroup");
        assertEquals(Set.of("DemoMember", "EventHistory", "GroupPulse", "GroupHandlers", "StatisticsSample"), readers);
    }

    @Test
    void implementation_bundles_export_no_package() {
        List<Module> implementations = Repository.modules(module -> module.isImplementation()
                && !module.isSharedBundle()
                && !module.path().equals(Module.HOST));

        assertFalse(implementations.isEmpty(), "no implementation found");
        for (Module module : implementations) {
            Attributes headers = module.manifest().getMainAttributes();
            assertTrue(headers.getValue("Bundle-SymbolicName") != null, module + " is no bundle");
            assertEquals(null, headers.getValue("Export-Package"), module + " exports a package");
        }
    }

    @Test
    void host_imports_neither_osgi_nor_a_model_and_exports_only_what_the_node_bundle_needs() {
        Module host =
                Repository.modules(module -> module.path().equals(Module.HOST)).get(0);
        Module node =
                Repository.modules(module -> module.path().equals(Module.NODE)).get(0);
        String imports = host.manifest().getMainAttributes().getValue("Import-Package");

        assertFalse(imports.contains("osgi"), imports);
        assertEquals(
                List.of(),
                packages(host, "Import-Package").stream()
                        .filter(name -> !name.matches(
                                "org\\.consort(\\.internal(\\.formats)?|\\.spi|\\.spi\\.(model|protocol|transport))?"))
                        .toList());
        assertTrue(packages(node, "Import-Package").containsAll(packages(host, "Export-Package")));
    }

    @Test
    void implementations_import_no_consort_packages_except_the_api_and_the_shared_libraries() {
        Set<String> exported = new TreeSet<>();
        Set<String> imported = new TreeSet<>();
        for (Module api : Repository.modules(module -> module.path().matches("(.*/)?api") || module.isSharedBundle())) {
            exported.addAll(packages(api, "Export-Package"));
        }
        for (Module module : Repository.modules(Module::isImplementation)) {
            imported.addAll(packages(module, "Import-Package"));
        }

        assertTrue(imported.contains("org.consort.spi.transport"), "imported: " + imported);
        imported.removeAll(exported);
        assertEquals(Set.of(), imported, "a part that bundles take along needs -conditionalpackage");
    }

    /**
     * Felix ignores these capability headers, but Karaf refuses to install a bundle that requires a service which no
     * bundle declares.
     */
    @Test
    void every_consort_service_that_a_bundle_requires_is_declared_by_a_bundle() {
        Set<String> required = new TreeSet<>();
        Set<String> provided = new TreeSet<>();
        for (Module module : Repository.modules(Module::hasManifest)) {
            Attributes headers = module.manifest().getMainAttributes();
            required.addAll(ourNames(headers.getValue("Require-Capability")));
            provided.addAll(ourNames(headers.getValue("Provide-Capability")));
        }

        assertTrue(required.contains("org.consort.Group"), "required: " + required);
        required.removeAll(provided);
        assertEquals(Set.of(), required);
    }

    /**
     * Returns Consort's packages that the given manifest header lists. Skips quoted text, which contains versions and
     * {@code uses} directives.
     */
    private static Set<String> packages(Module module, String header) {
        String value = module.manifest().getMainAttributes().getValue(header);
        return ourNames(value == null ? "" : value.replaceAll("\"[^\"]*\"", ""));
    }

    private static Set<String> ourNames(String header) {
        Matcher name = OURS.matcher(header == null ? "" : header);
        Set<String> found = new TreeSet<>();
        while (name.find()) {
            found.add(name.group());
        }
        return found;
    }

    private Map<Module, JavaClasses> byModule() {
        Map<Module, JavaClasses> loaded = new LinkedHashMap<>();
        modules.forEach(module -> loaded.put(module, module.classes(together)));
        return loaded;
    }
}

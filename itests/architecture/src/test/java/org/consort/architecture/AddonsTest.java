package org.consort.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the core's code and POMs do not mention the add-ons. The script {@code .ci/outside core} builds and tests
 * the core without the add-ons. See ADR 72.
 */
class AddonsTest {

    /**
     * Matches mentions of an add-on. The pattern is narrow for two words: "standby" is also a replication algorithm for
     * services, and "feature" also occurs in the APIs of the JDK and of Karaf.
     */
    private static final Pattern NAMES = Pattern.compile("[Ss]cheduler|[\"/#]jobs?\\b|\\bJob|[Ee]tcd|ETCD|[Dd]eployer"
            + "|springframework|shedlock|micrometer|vertx|\\bjfr\\b|flight.?recorder|\\b[Ff]eatures?\\b(?!\\()"
            + "|(consort[._-]|objects\\.|[/\"])standby|standby service");

    private static final Pattern ARTIFACTS = Pattern.compile(
            "<artifactId>consort-(config|features|deployer|scheduler|standby|etcd|webconsole|flight|spring|shedlock|micrometer|vertx)");

    /** The few core files that are allowed to mention an add-on. None of them depends on the add-on. */
    private static final Set<String> EXCEPTIONS = Set.of(
            // These files list the names of the reserved tables, which every member has.
            "SecretTables.java",
            "ClientDatabase.java",
            // These remove the bundles and configurations of features before the OSGi framework starts.
            "Container.java",
            "ConfigurationCache.java",
            // These skip bundles whose location starts with "feature:", because the group manages such bundles.
            "DeployFolder.java",
            "ForeignBundles.java",
            "ServiceModuleRegistry.java",
            "StoppedBundles.java",
            // This has an error message for a user who tries to restore an etcd snapshot.
            "BackupFile.java",
            // The API lists the modules that may use its internal packages.
            "module-info.java");

    private final List<Module> core =
            Repository.modules(module -> !module.path().startsWith(Module.ADDONS));

    @Test
    void core_source_code_mentions_no_addon_outside_the_listed_exceptions() {
        Set<String> found = new TreeSet<>();
        for (Module module : core) {
            if (!module.path().startsWith("itests/") && !module.mainSources().isEmpty()) {
                Module.files(module.folder().resolve("src/main")).stream()
                        .filter(file -> file.toString().matches(".*\\.(java|js|html|css)"))
                        .filter(file -> NAMES.matcher(withoutComments(file)).find())
                        .forEach(file -> found.add(file.getFileName().toString()));
            }
        }

        assertEquals(new TreeSet<>(EXCEPTIONS), found);
    }

    /** The BOM is exempt: it lists every published artifact, but does not need any of them to build. */
    @Test
    void core_poms_mention_addons_only_in_the_addons_profile() {
        List<Path> poms = Stream.concat(
                        Stream.of(Repository.root()),
                        core.stream()
                                .filter(module -> !module.path().endsWith("/bom"))
                                .map(Module::folder))
                .map(folder -> folder.resolve("pom.xml"))
                .toList();

        assertTrue(poms.size() > 20, "POMs found: " + poms);
        assertEquals(
                List.of(),
                poms.stream()
                        .filter(pom -> ARTIFACTS
                                .matcher(Repository.text(pom).replaceAll("(?s)<id>addons</id>.*?</profile>", ""))
                                .find())
                        .map(Repository::name)
                        .toList());
    }

    private static String withoutComments(Path file) {
        return Repository.text(file).replaceAll("(?s)/\\*\\*.*?\\*/", "").replaceAll("(?m)^ *//.*", "");
    }
}

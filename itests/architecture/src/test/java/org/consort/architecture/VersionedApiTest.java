package org.consort.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Version;

/**
 * Checks that the version of a package rises when the signatures that transports and extensions need change. The import
 * range of a bundle then refuses a package that the bundle can't run on.
 */
class VersionedApiTest {
    private static final String RECORDED = "api/versioned-api.txt";
    private static final String ACTUAL = "itests/architecture/target/versioned-api.txt";
    private static final String PACKAGE = "# package ";

    /** The signatures of one package at one version. */
    private record Export(Version version, List<String> signatures) {

        /** The lowest version that the package may have with the next signatures. */
        Version lowestVersionOf(List<String> next) {
            Set<String> added = StableApi.missing(next, signatures);
            if (!StableApi.missing(signatures, next).isEmpty()
                    || added.stream().anyMatch(this::isAbstractMethodOfKnownType)) {
                return new Version(version.getMajor() + 1, 0, 0);
            }
            return added.isEmpty() ? version : new Version(version.getMajor(), version.getMinor() + 1, 0);
        }

        private boolean isAbstractMethodOfKnownType(String added) {
            String type = added.replaceFirst("\\.\\w+\\(.*", "");
            return added.matches(".*\\): (protected )?abstract .*")
                    && signatures.stream()
                            .anyMatch(line -> List.of(line.split("[ <(]")).contains(type));
        }
    }

    @Test
    void each_change_of_the_versioned_signatures_raises_the_version_of_its_package() throws IOException {
        List<String> recorded = Files.readAllLines(Repository.root().resolve(RECORDED));
        List<String> actual = actual();
        Map<String, Export> exports = parse(actual);

        parse(recorded).forEach((name, old) -> {
            Export now = exports.getOrDefault(name, old);
            Version lowest = old.lowestVersionOf(now.signatures());
            assertTrue(now.version().compareTo(lowest) >= 0, () -> """
                    Undo this change of %s, or export that package with version %s.
                    A new major version refuses all existing bundles, so it needs an upgrade step in the changelog.
                    Removed: %s
                    Added: %s""".formatted(
                            name,
                            lowest,
                            StableApi.missing(old.signatures(), now.signatures()),
                            StableApi.missing(now.signatures(), old.signatures())));
        });
        if (!actual.equals(recorded)) {
            Files.write(Repository.root().resolve(ACTUAL), actual);
            fail("Record the new versions from the root of the repository: cp " + ACTUAL + " " + RECORDED);
        }
    }

    @Test
    void removals_and_new_abstract_methods_need_a_major_version_and_other_additions_a_minor_version() {
        String type = "abstract class org.consort.Link<T>";
        String open = "    open(): void";
        String close = "    close(int): protected abstract void";
        Export old = new Export(new Version("0.2.1"), List.of(type, open));

        assertEquals(new Version("0.2.1"), old.lowestVersionOf(List.of(type, open)));
        assertEquals(new Version("0.3.0"), old.lowestVersionOf(List.of(type, open, "    flush(): void")));
        assertEquals(new Version("0.3.0"), old.lowestVersionOf(List.of(type, open, "interface org.consort.L", close)));
        assertEquals(new Version("1.0.0"), old.lowestVersionOf(List.of(type, open, close)));
        assertEquals(new Version("1.0.0"), old.lowestVersionOf(List.of(type)));
    }

    private static List<String> actual() {
        String exports = Repository.modules(Module::hasManifest).stream()
                .map(module -> module.manifest().getMainAttributes().getValue("Export-Package"))
                .collect(Collectors.joining(","));
        List<String> lines = new ArrayList<>();
        lines.add("# Guarded by package versions, checked by VersionedApiTest. See docs/reference/compatibility.md.");
        PromisedTypes.versioned().stream()
                .collect(Collectors.groupingBy(Class::getPackageName, TreeMap::new, Collectors.toList()))
                .forEach((name, types) -> {
                    lines.add(PACKAGE + name + " " + Module.versionOf(name, exports));
                    lines.addAll(new StableApi(types).signatures());
                });
        return lines;
    }

    private static Map<String, Export> parse(List<String> lines) {
        Map<String, Export> exports = new TreeMap<>();
        List<String> signatures = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith(PACKAGE)) {
                String[] words = line.substring(PACKAGE.length()).split(" ");
                signatures = new ArrayList<>();
                exports.put(words[0], new Export(new Version(words[1]), signatures));
            } else {
                signatures.add(line);
            }
        }
        return exports;
    }
}

package org.consort.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.architecture.planted.Leaking;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that no type or member enters or leaves the stable API by accident. See
 * {@code docs/reference/compatibility.md}.
 */
class StableApiTest {
    private static final int TYPE_LIMIT = 200;
    private static final String RECORDED = "api/stable-api.txt";
    private static final String ACTUAL = "itests/architecture/target/stable-api.txt";
    private static final String DESCRIPTOR = "src/main/module/module-info.java";

    private final StableApi api = new StableApi(exportedTypes());

    @Test
    void at_most_200_types_belong_to_the_stable_api() {
        assertTrue(
                api.typeCount() <= TYPE_LIMIT,
                api.typeCount() + " types are stable, and the limit is " + TYPE_LIMIT
                        + ": mark new types @Provisional");
    }

    @Test
    void stable_signatures_mention_only_stable_types() {
        assertEquals(List.of(), api.leaks(), "mark these @Provisional, or use only stable types in them");
    }

    @Test
    void stable_api_signatures_match_the_recorded_signature_file() throws IOException {
        List<String> actual = new ArrayList<>();
        actual.add("# The stable API, checked by StableApiTest. See docs/reference/compatibility.md.");
        actual.add("# " + api.typeCount() + " types, " + api.methodCount() + " methods");
        actual.addAll(api.signatures());
        List<String> recorded = Files.readAllLines(Repository.root().resolve(RECORDED));

        if (!actual.equals(recorded)) {
            Files.write(Repository.root().resolve(ACTUAL), actual);
            fail("""
                    The stable API differs from %1$s.
                    Removed, which breaks released programs:
                    %3$s
                    Added, which later releases have to keep unless it is marked @Provisional:
                    %4$s
                    If that is intended, record the signatures again from the root of the repository:
                        cp %2$s %1$s""".formatted(RECORDED, ACTUAL, missing(recorded, actual), missing(actual, recorded)));
        }
    }

    @Test
    void provisional_elements_are_omitted_and_a_stable_method_that_exposes_one_is_reported() {
        StableApi planted = new StableApi(List.of(Leaking.class));

        assertEquals(
                List.of("interface " + Leaking.class.getCanonicalName(), "    drafts(): abstract List<Leaking.Draft>"),
                planted.signatures());
        assertEquals(1, planted.leaks().size());
        assertTrue(planted.leaks().get(0).endsWith("mentions " + Leaking.Draft.class.getName()));
    }

    /**
     * The compiler cannot check these exports, because the module descriptors are added only after the jars have been
     * built.
     */
    @ParameterizedTest
    @ValueSource(strings = {"org.consort.internal", "org.consort.internal.osgi"})
    void an_internal_package_is_exported_to_each_named_module_that_uses_it(String internal) {
        Matcher export = Pattern.compile("exports " + internal + " to([^;]+);")
                .matcher(Repository.text(Repository.root().resolve(Module.API).resolve(DESCRIPTOR)));
        assertTrue(export.find(), "the export of " + internal + " is not qualified");
        List<String> targets = List.of(export.group(1).strip().split(",\\s*"));
        Pattern use = Pattern.compile("import (static )?" + internal + "\\.[A-Z]");

        for (Module module : Repository.modules(each ->
                !each.path().equals(Module.API) && Files.exists(each.folder().resolve(DESCRIPTOR)))) {
            String name = Repository.text(module.folder().resolve(DESCRIPTOR))
                    .replaceFirst("(?s).*module ([\\w.]+) \\{.*", "$1");
            boolean usesIt = module.mainSources().stream().map(Repository::text).anyMatch(use.asPredicate());
            assertTrue(
                    !usesIt || targets.contains(name), "export " + internal + " to " + name + " in api/" + DESCRIPTOR);
        }
    }

    private static String missing(List<String> lines, List<String> from) {
        Set<String> missing = qualified(lines);
        missing.removeAll(qualified(from));
        return missing.isEmpty() ? "    nothing" : "    " + String.join("\n    ", missing);
    }

    /** Prefixes each member with the name of its type. */
    private static Set<String> qualified(List<String> lines) {
        Set<String> qualified = new LinkedHashSet<>();
        String type = "";
        for (String line : lines) {
            if (line.startsWith(" ")) {
                qualified.add(type + "." + line.strip());
            } else if (!line.startsWith("#")) {
                qualified.add(line);
                type = line.replaceFirst(".*?(org\\.consort[\\w.]*).*", "$1");
            }
        }
        return qualified;
    }

    /** The top-level types of the exported packages of the API and the objects, except for the internal packages. */
    private static List<Class<?>> exportedTypes() {
        List<Class<?>> types = new ArrayList<>();
        for (Module module :
                Repository.modules(each -> List.of(Module.API, Module.OBJECTS).contains(each.path()))) {
            for (Path source : module.mainSources()) {
                Path packageInfo = source.resolveSibling("package-info.java");
                String name = module.packageOf(source) + "."
                        + source.getFileName().toString().replace(".java", "");
                if (!source.equals(packageInfo)
                        && Repository.text(packageInfo).contains("\n@Export")
                        && !name.startsWith("org.consort.internal.")) {
                    types.add(load(name));
                }
            }
        }
        return types;
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, StableApiTest.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    name + " is not compiled: run the build from the root of the repository", e);
        }
    }
}

package org.consort.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.architecture.planted.Leaking;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that no type or member enters or leaves the stable API by accident. See
 * {@code docs/reference/compatibility.md}.
 */
class StableApiTest {
    private static final int TYPE_LIMIT = 200;
    private static final String DESCRIPTOR = "src/main/module/module-info.java";

    private final StableApi api = new StableApi(PromisedTypes.stable());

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
        assertRecorded(new StableApi(PromisedTypes.stableInCore()), "api/stable-api.txt");
    }

    @Test
    @EnabledIf("org.consort.architecture.Repository#hasAddons")
    void stable_signatures_of_the_addons_match_their_recorded_signature_file() throws IOException {
        assertRecorded(new StableApi(PromisedTypes.stableInAddons()), Module.ADDONS + "/stable-api.txt");
    }

    private static void assertRecorded(StableApi part, String file) throws IOException {
        List<String> actual = new ArrayList<>();
        actual.add("# The stable API, checked by StableApiTest. See docs/reference/compatibility.md.");
        actual.add("# " + part.typeCount() + " types, " + part.methodCount() + " methods");
        actual.addAll(part.signatures());
        List<String> recorded = Files.readAllLines(Repository.root().resolve(file));

        if (!actual.equals(recorded)) {
            String copy = "itests/architecture/target/" + file.replace('/', '-');
            Files.write(Repository.root().resolve(copy), actual);
            fail("""
                    The stable API differs from %1$s.
                    Removed, which breaks released programs:
                    %3$s
                    Added, which later releases have to keep unless it is marked @Provisional:
                    %4$s
                    If that is intended, record the signatures again from the root of the repository:
                        cp %2$s %1$s""".formatted(file, copy, missing(recorded, actual), missing(actual, recorded)));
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
    @ValueSource(strings = {"org.consort.internal", "org.consort.internal.formats", "org.consort.internal.osgi"})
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
        Set<String> missing = StableApi.missing(lines, from);
        return missing.isEmpty() ? "    nothing" : "    " + String.join("\n    ", missing);
    }
}

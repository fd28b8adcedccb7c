package org.consort.services.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReleaseFingerprintTest {

    @TempDir
    private Path folder;

    private boolean isJar;
    private String rulePackage = "shop.rules";

    /**
     * Compiles a class with the given members, instantiates it, and returns the release fingerprint of the instance.
     *
     * @param limit the value that is compiled into the class {@code Rule}, which is in a separate class file
     * @param setting the value of the constructor's parameter {@code n}
     */
    private String fingerprint(String members, int limit, int setting) throws Exception {
        Path classes = Files.createTempDirectory(folder, "release");
        Path source =
                Files.writeString(classes.resolve("Shop.java"), "package shop; public class Shop { " + members + " }");
        Path rule = Files.writeString(
                classes.resolve("Rule.java"),
                "package %s; public class Rule { public static long limit() { return %dL; } }"
                        .formatted(rulePackage, limit));
        assertEquals(
                0,
                ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(
                                System.out,
                                System.err,
                                "-proc:none",
                                "-cp",
                                classes.toString(),
                                "-d",
                                classes.toString(),
                                source.toString(),
                                rule.toString()));
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {(isJar ? jar(classes) : classes).toUri().toURL()})) {
            return ReleaseFingerprint.of(
                    "shop",
                    loader.loadClass("shop.Shop").getConstructor(int.class).newInstance(setting));
        }
    }

    private static Path jar(Path classes) {
        String jar = classes + ".jar";
        assertEquals(
                0,
                ToolProvider.findFirst("jar")
                        .orElseThrow()
                        .run(System.out, System.err, "cf", jar, "-C", classes.toString(), "."));
        return Path.of(jar);
    }

    @Test
    void fingerprint_is_equal_for_folder_and_jar_and_changes_with_a_class_that_may_be_injected() throws Exception {
        String members = "public Shop(int n) {}";
        String inFolder = fingerprint(members, 10, 0);
        isJar = true;

        assertEquals(inFolder, fingerprint(members, 10, 0));
        assertNotEquals(inFolder, fingerprint(members, 5, 0));
    }

    @Test
    void changing_a_library_changes_the_fingerprint_only_if_the_object_refers_to_it() throws Exception {
        rulePackage = "library";
        String unrelated = "public Shop(int n) {}";
        String user = "public Shop(int n) {} class Clerk { Runnable task = library.Rule::limit; }";

        assertEquals(fingerprint(unrelated, 10, 0), fingerprint(unrelated, 5, 0));
        assertNotEquals(fingerprint(user, 10, 0), fingerprint(user, 5, 0));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "private final int limit; public Shop(int n) { limit = n; }",
                "final Integer max, min; public Shop(int n) { max = n == 1 ? 10 : null; min = n == 1 ? null : 10; }",
                "final java.util.Optional<Integer> limit; public Shop(int n) { limit = java.util.Optional.of(n); }",
                "static int setting; static class Clerk { static final int LIMIT = setting; } final Clerk clerk; public Shop(int n) { setting = n; clerk = new Clerk(); }",
                "final java.util.function.IntPredicate rule; public Shop(int n) { rule = quantity -> quantity < n; }",
                "class Limits { final int most; Limits(int n) { most = n; } } final Limits limits; public Shop(int n) { limits = new Limits(n); }",
                "@Deprecated(forRemoval = true) class A {} @Deprecated class B {} final Deprecated config; public Shop(int n) { config = (n == 1 ? A.class : B.class).getAnnotation(Deprecated.class); }",
                "final Thread.State mode; public Shop(int n) { mode = Thread.State.values()[n]; }",
                "record Limits(int most) { static final Limits NONE = new Limits(0); } final Limits limits; public Shop(int n) { limits = new Limits(n); }"
            })
    void changing_a_constructor_parameter_kept_in_a_final_field_changes_the_fingerprint(String members)
            throws Exception {
        assertNotEquals(fingerprint(members, 10, 1), fingerprint(members, 10, 2));
    }

    @Test
    void mutable_state_strings_and_transient_fields_do_not_change_the_fingerprint() throws Exception {
        String members = """
                int state;
                final java.util.concurrent.atomic.AtomicLong counter = new java.util.concurrent.atomic.AtomicLong();
                final String node;
                final transient int port;
                public Shop(int n) { state = n; counter.set(n); node = "node-" + n; port = n; }
                """;

        assertEquals(fingerprint(members, 10, 1), fingerprint(members, 10, 2));
    }

    @Test
    void an_object_without_a_class_file_needs_a_release_name() {
        Object proxy = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Runnable.class}, (self, method, arguments) -> self);

        Exception refusal = assertThrows(IllegalArgumentException.class, () -> ReleaseFingerprint.of("shop", proxy));

        assertTrue(refusal.toString().contains("ServiceBuilder.release"), refusal.toString());
    }

    @Test
    void object_whose_logic_is_behind_a_dynamic_proxy_needs_a_release_name() {
        String members = """
                public interface Limit {}
                final Object limit = java.lang.reflect.Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Limit.class}, (self, method, arguments) -> 1);
                public Shop(int n) {}
                """;

        assertThrows(IllegalArgumentException.class, () -> fingerprint(members, 10, 0));
    }
}

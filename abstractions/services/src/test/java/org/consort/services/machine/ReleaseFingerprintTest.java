package org.consort.services.machine;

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

    /**
     * Compiles a class with these members, and constructs it.
     *
     * @param limit the rule of the class {@code Rule}, which is in another class file
     * @param setting the constructor's argument {@code n}
     */
    private String fingerprint(String members, int limit, int setting) throws Exception {
        Path classes = Files.createTempDirectory(folder, "release");
        Path source = Files.writeString(classes.resolve("Shop.java"), """
                public class Shop { %s }
                class Rule { static long limit() { return %dL; } }
                class Clerk { long limit() { return Rule.limit(); } }
                """.formatted(members, limit));
        assertEquals(
                0,
                ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(System.out, System.err, "-proc:none", "-cp", classes.toString(), source.toString()));
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            return ReleaseFingerprint.of(
                    "shop", loader.loadClass("Shop").getConstructor(int.class).newInstance(setting));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "public Shop(int n) {} Runnable task() { return () -> new Clerk().limit(); }",
                "final Object clerk; public Shop(int n) throws Exception { clerk = Class.forName(\"Clerk\").getDeclaredConstructor().newInstance(); }"
            })
    void a_changed_rule_in_another_class_is_another_release(String members) throws Exception {
        assertNotEquals(fingerprint(members, 10, 0), fingerprint(members, 5, 0));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "private final int limit; public Shop(int n) { limit = n; }",
                "final Thread.State mode; public Shop(int n) { mode = Thread.State.values()[n]; }",
                "record Limits(int most) { static final Limits NONE = new Limits(0); } final Limits limits; public Shop(int n) { limits = new Limits(n); }"
            })
    void a_changed_parameter_is_another_release(String members) throws Exception {
        assertNotEquals(fingerprint(members, 10, 1), fingerprint(members, 10, 2));
    }

    @Test
    void state_names_transient_fields_and_unrelated_classes_do_not_change_the_release() throws Exception {
        String members = """
                int state;
                final java.util.concurrent.atomic.AtomicLong counter = new java.util.concurrent.atomic.AtomicLong();
                final String node;
                final transient int port;
                public Shop(int n) { state = n; counter.set(n); node = "node-" + n; port = n; }
                """;

        assertEquals(fingerprint(members, 10, 1), fingerprint(members, 5, 2));
    }

    @Test
    void an_object_without_a_class_file_needs_a_release_name() {
        Object proxy = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Runnable.class}, (self, method, arguments) -> self);

        Exception refusal = assertThrows(IllegalArgumentException.class, () -> ReleaseFingerprint.of("shop", proxy));

        assertTrue(refusal.toString().contains("ServiceBuilder.release"), refusal.toString());
    }
}

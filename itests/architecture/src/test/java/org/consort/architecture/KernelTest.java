package org.consort.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the host's kernel does not depend on the other parts of the host. See {@code docs/internals/host.md}. */
class KernelTest {
    private static final Path HOST = Repository.root().resolve(Module.HOST + "/src/main/java/org/consort/host");

    @TempDir
    private Path classes;

    @Test
    void kernel_compiles_with_only_the_base_packages_and_the_api() throws IOException {
        assertEquals(List.of(), errors("base", "kernel"));
    }

    /**
     * A negative control: it proves that the compiler in these tests cannot see the rest of the host on its class path.
     */
    @Test
    void package_outside_the_kernel_does_not_compile_without_the_kernel() throws IOException {
        assertFalse(errors("base", "direct").isEmpty());
    }

    private static Stream<Path> sources(String folder) {
        return Module.files(HOST.resolve(folder)).stream();
    }

    private List<String> errors(String... folders) throws IOException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.contains("slf4j-api") || entry.contains("jspecify"))
                .collect(Collectors.joining(
                        File.pathSeparator, Repository.root().resolve("api/target/classes") + File.pathSeparator, ""));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(found, null, StandardCharsets.UTF_8)) {
            List<Path> sources = Stream.of(folders).flatMap(KernelTest::sources).toList();
            List<String> options = List.of("-proc:none", "-cp", classPath, "-d", classes.toString());
            compiler.getTask(null, files, found, options, null, files.getJavaFileObjectsFromPaths(sources))
                    .call();
        }
        return found.getDiagnostics().stream()
                .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR)
                .map(Object::toString)
                .toList();
    }
}

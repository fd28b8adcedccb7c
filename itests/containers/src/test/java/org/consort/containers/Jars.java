package org.consort.containers;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/** Makes bundles for tests. */
final class Jars {

    /** The package that contains the classes of the test bundles. */
    static final String LOAD = "org.consort.containers.load";

    private Jars() {}

    /** Returns the distribution's jar whose file name starts with this bundle name. */
    static Path of(String bundle) throws IOException {
        try (Stream<Path> jars = Files.walk(ConsortScript.distribution().resolve("bundles"))) {
            return jars.filter(jar -> jar.getFileName().toString().matches(bundle + "-\\d.*"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Returns the bundle for Apache Ratis, which a container does not install by default. */
    static Path ratis() {
        return ConsortScript.distribution().resolve("examples/consort-ratis.jar");
    }

    /** Builds the bundle that submits messages to its container's group. */
    static Path messageLoad(Path folder) throws IOException {
        return user(folder, "test-load", "org.consort,org.consort.control", "MessageLoad", "Load", "LogLines");
    }

    /** Builds the bundle that writes to its container's database. */
    static Path databaseLoad(Path folder) throws IOException {
        return user(folder, "test-database", "org.consort,org.consort.database", "DatabaseLoad", "Load");
    }

    /** Builds the bundle that writes to its container's shared memory. */
    static Path memoryLoad(Path folder) throws IOException {
        return user(folder, "test-memory", "org.consort,org.consort.memory", "MemoryLoad", "Load");
    }

    /** Builds the bundle that proposes values to its container's agreements. */
    static Path equilibriumLoad(Path folder) throws IOException {
        return user(folder, "test-equilibrium", "org.consort,org.consort.equilibrium", "EquilibriumLoad", "Load");
    }

    /** Builds the bundle that does not release what it has acquired when it stops. */
    static Path carelessHolder(Path folder) throws IOException {
        return user(folder, "test-holder", "org.consort,org.consort.database,org.consort.memory", "CarelessHolder");
    }

    /** Builds the bundle that fills the heap on demand. */
    static Path heapFiller(Path folder) throws IOException {
        return user(folder, "test-heap", "org.consort", "HeapFiller");
    }

    /** Builds the bundle that waits until the node has left its group. */
    static Path waiter(Path folder) throws IOException {
        return user(folder, "test-waiter", "org.consort,org.osgi.service.cm", "Waiter");
    }

    /** Builds a bundle that imports no Consort packages and whose component requires an OSGi condition. */
    static Path conditional(Path folder, String name, String version, String conditionId) throws IOException {
        return conditional(folder, name, version, conditionId, "");
    }

    /** @param elements more XML for the component's description */
    static Path conditional(Path folder, String name, String version, String conditionId, String elements)
            throws IOException {
        Map<String, String> headers = Map.of(
                "Bundle-SymbolicName",
                name,
                "Import-Package",
                "org.osgi.framework",
                "Service-Component",
                "component.xml");
        Path jar = bundle(folder.resolve(name + ".jar"), headers, LOAD, "Conditional");
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            Files.writeString(
                    content.getPath("component.xml"), """
                    <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v%s.0" name="%s" immediate="true">
                      <implementation class="%s.Conditional"/>
                      <property name="osgi.ds.satisfying.condition.target" value="(osgi.condition.id=%s)"/>
                      %s
                    </scr:component>""".formatted(version, name, LOAD, conditionId, elements));
        }
        return jar;
    }

    /** Builds the bundle that registers replicated services and calls them. */
    static Path serviceLoad(Path folder) throws IOException {
        return user(
                folder,
                "test-caller",
                "org.consort,org.consort.service",
                "ServiceLoad",
                "Load",
                "CashRegister",
                "CashRegisterObject");
    }

    /** Builds the bundle that provides the service used in the HTTP examples. */
    static Path serviceProvider(Path folder) throws IOException {
        return user(
                folder,
                "test-notes",
                "org.consort.service",
                "CashRegisterProvider",
                "CashRegister",
                "CashRegisterObject");
    }

    /** Builds the bundle that watches the scheduler's records. */
    static Path schedulerLoad(Path folder) throws IOException {
        return user(
                folder, "test-scheduler", "org.consort,org.consort.database,org.consort.scheduler", "SchedulerLoad");
    }

    /** Builds the bundle with a protocol that fails on demand. */
    static Path faultyProtocol(Path folder) throws IOException {
        return user(folder, "test-faulty", "org.consort,org.consort.spi,org.consort.spi.protocol", "FaultyProtocol");
    }

    /** Builds the bundle with the command {@code greeter show}. */
    static Path greeter(Path folder) throws IOException {
        return user(folder, "test-greeter", "org.consort,org.consort.commands", "Greeter");
    }

    /** Builds the bundle that reports the bundles and configurations in its container. */
    static Path frameworkProbe(Path folder) throws IOException {
        String imports = "org.consort,org.consort.feature,org.osgi.framework.wiring,org.osgi.service.cm";
        return user(folder, "test-probe", imports, "FrameworkProbe");
    }

    /**
     * Builds the bundle with the counter model: the newer version if {@code isNext} is true, otherwise the older
     * version.
     */
    static Path counter(Path folder, boolean isNext) throws IOException {
        String[] classes = isNext ? new String[] {"NextCounter", "Counter"} : new String[] {"Counter"};
        return user(folder, "test-counter", "org.consort,org.consort.spi,org.consort.spi.model", classes);
    }

    /** Builds an application bundle. The first class is its activator. */
    private static Path user(Path folder, String name, String imports, String... classes) throws IOException {
        Map<String, String> headers =
                Map.of("Bundle-SymbolicName", name, "Import-Package", "org.osgi.framework," + imports);
        return bundle(folder.resolve(name + ".jar"), headers, LOAD, classes);
    }

    /** Builds a bundle from test classes of one package. The first class is its activator. */
    static Path bundle(Path jar, Map<String, String> headers, String packageName, String... classes)
            throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.putValue("Bundle-ManifestVersion", "2");
        main.putValue("Bundle-Activator", packageName + "." + classes[0]);
        headers.forEach(main::putValue);
        String folder = packageName.replace('.', '/') + "/";
        try (OutputStream file = Files.newOutputStream(jar);
                JarOutputStream out = new JarOutputStream(file, manifest)) {
            for (Path each : compiled(folder, classes)) {
                out.putNextEntry(new JarEntry(folder + each.getFileName()));
                Files.copy(each, out);
                out.closeEntry();
            }
        }
        return jar;
    }

    /** Returns the class files of these classes and of all their nested classes. */
    private static List<Path> compiled(String folder, String... classes) throws IOException {
        URL root = Jars.class.getProtectionDomain().getCodeSource().getLocation();
        try (Stream<Path> files = Files.list(Path.of(URI.create(root + folder)))) {
            return files.filter(file -> List.of(classes)
                            .contains(file.getFileName().toString().split("[$.]")[0]))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Returns a copy of a bundle, with bundle version 0.1.1, in which the factory class declares the given wire version
     * instead of 1.x.
     */
    static Path withWireVersion(String bundle, String factory, String wire, Path folder) throws IOException {
        Path copy = folder.resolve(bundle + "-" + wire + ".jar");
        return copy(of(bundle), copy, Map.of("Bundle-Version", "0.1.1"), (name, bytes) -> {
            if (name.equals(factory)) {
                // Patch the string in the constant pool, where it is stored as a tag, a length and the characters.
                String pool = new String(bytes, StandardCharsets.ISO_8859_1);
                String patched = pool.replaceAll("\1\0\0031\\.\\d", "\1\0\003" + wire);
                if (patched.equals(pool)) {
                    throw new IllegalStateException(factory + " has no wire version 1.x");
                }
                return patched.getBytes(StandardCharsets.ISO_8859_1);
            }
            return bytes;
        });
    }

    /** Returns a copy of a bundle, with bundle version 0.1.1, in which a class can't be loaded. */
    static Path broken(String bundle, String simpleName, Path folder) throws IOException {
        return copy(
                of(bundle),
                folder.resolve("without-" + simpleName + ".jar"),
                Map.of("Bundle-Version", "0.1.1"),
                (name, bytes) ->
                        name.endsWith("/" + simpleName + ".class") ? Arrays.copyOf(bytes, bytes.length + 1) : bytes);
    }

    /** Returns version 0.1.1 of a bundle, which lacks one class. */
    static Path without(String bundle, String className, Path folder) throws IOException {
        Path jar = with(of(bundle), folder.resolve("lacks-" + className + ".jar"), Map.of("Bundle-Version", "0.1.1"));
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            Files.delete(content.getPath(className.replace('.', '/') + ".class"));
        }
        return jar;
    }

    /** Returns a copy of a bundle in which these manifest headers are set. An empty value clears a header. */
    static Path with(Path jar, Path copy, Map<String, String> headers) throws IOException {
        return copy(jar, copy, headers, (name, bytes) -> bytes);
    }

    private static Path copy(
            Path jar, Path copy, Map<String, String> headers, BiFunction<String, byte[], byte[]> content)
            throws IOException {
        try (JarFile from = new JarFile(jar.toFile())) {
            Manifest manifest = new Manifest(from.getManifest());
            headers.forEach((name, value) -> manifest.getMainAttributes().putValue(name, value));
            try (OutputStream file = Files.newOutputStream(copy);
                    JarOutputStream out = new JarOutputStream(file, manifest)) {
                for (JarEntry entry : from.stream().toList()) {
                    if (!entry.getName().equals(JarFile.MANIFEST_NAME)) {
                        out.putNextEntry(new JarEntry(entry.getName()));
                        try (InputStream in = from.getInputStream(entry)) {
                            out.write(content.apply(entry.getName(), in.readAllBytes()));
                        }
                        out.closeEntry();
                    }
                }
            }
        }
        return copy;
    }
}

package org.consort.architecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One Maven module of the build.
 *
 * @param path the module's folder relative to the repository root, with {@code /} as the separator
 * @param folder the absolute path of the module's folder
 */
record Module(String path, Path folder) {

    static final String API = "api";
    static final String HOST = "protocols/host";

    /** The module that runs the host in an OSGi container. */
    static final String NODE = "distribution/container/node";

    /**
     * The distributed objects module. It is a client of the API and not a model: it uses threads and clocks, and
     * applications compile against it (ADR 50).
     */
    static final String OBJECTS = "abstractions/objects";

    static final String ADDONS = "distribution/addons";

    static final String TESTKIT = "itests/testkit";
    static final String COMMANDS = "distribution/management/commands";

    private static final String MANIFEST = "target/classes/META-INF/MANIFEST.MF";

    private static final String MONITORING = "distribution/management/monitoring";

    private static final String INTEGRATIONS = "distribution/addons/(micrometer|shedlock|spring-.*|vertx)";

    /**
     * The launcher module. It may depend on the host, because its doctor command contacts seeds with the same handshake
     * and security level as a member, and its offline tools read logs.
     */
    private static final String LAUNCHER = "distribution/container/launcher";

    /** The library modules that other modules of the same layer may use. */
    private static final Set<String> PARTS = Set.of("protocols/views", "transports/links", "abstractions/models");

    /**
     * Returns true if this module must be a deterministic state machine: one of Consort's own protocols, or a model.
     */
    boolean isMachine() {
        return (path.startsWith("protocols/") && !path.equals(HOST)) || isModel();
    }

    /** Returns true if this module implements a layer behind the API. No application compiles against such a module. */
    boolean isImplementation() {
        return path.startsWith("protocols/")
                || path.startsWith("transports/")
                || path.startsWith("distribution/examples/")
                || isModel();
    }

    /** Returns true if this module is a library that is deployed as a separate bundle (ADR 59). */
    boolean isSharedBundle() {
        return path.equals("transports/links") || path.equals("abstractions/models");
    }

    private boolean isModel() {
        return (path.startsWith("abstractions/") && !path.equals(OBJECTS)) || path.endsWith("/model");
    }

    /** True if main code of this module may use main code of the other. */
    boolean maySee(Module other) {
        if (equals(other) || other.path.equals(API) || takesAlong(other)) {
            return true;
        }
        if (other.path.matches(ADDONS + "/[^/]+/api")) {
            return folder.getParent().equals(other.folder.getParent()) || path.startsWith("itests/");
        }
        if (path.matches(INTEGRATIONS)) {
            return other.path.equals(OBJECTS) || other.path.equals(MONITORING) || other.path.matches(INTEGRATIONS);
        }
        if ((other.path.equals(COMMANDS) || other.path.equals(MONITORING)) && path.startsWith("distribution/")) {
            return true;
        }
        if (other.path.equals(LAUNCHER) && path.startsWith(ADDONS)) {
            return true;
        }
        if (path.equals(TESTKIT) || path.equals(NODE) || path.equals(LAUNCHER)) {
            return other.path.equals(HOST) || other.path.equals(NODE) && path.equals(LAUNCHER);
        }
        return path.startsWith("itests/");
    }

    private boolean takesAlong(Module other) {
        return PARTS.contains(other.path) && !path.equals(HOST) && layer().equals(other.layer());
    }

    private String layer() {
        return isModel() ? "abstractions/" : path.substring(0, path.indexOf('/') + 1);
    }

    List<Path> mainSources() {
        return sources("src/main/java");
    }

    List<Path> testSources() {
        return sources("src/test/java");
    }

    /**
     * Returns this module's compiled main classes, without embedded copies of other modules' classes. Throws if the
     * module has sources but no classes were found.
     */
    JavaClasses classes() {
        return classes(new ClassFileImporter().importPath(classFolder()));
    }

    /** Like {@code classes()}, but selects this module's classes from the already imported classes. */
    JavaClasses classes(JavaClasses imported) {
        Path target = classFolder();
        boolean hasTypes = mainSources().stream().anyMatch(source -> !source.endsWith("package-info.java"));
        Set<String> packages = mainSources().stream().map(this::packageOf).collect(Collectors.toSet());
        JavaClasses found =
                imported.that(DescribedPredicate.describe("its own", type -> packages.contains(type.getPackageName())));
        if (hasTypes && found.isEmpty()) {
            throw new IllegalStateException("no classes of " + path + " found in " + target
                    + ": run the build from the root of the repository; a new module is also a dependency in "
                    + "itests/architecture/pom.xml, so that it is built first");
        }
        return found;
    }

    /**
     * Returns the folder of the compiled {@code org.consort} classes, which excludes the third-party libraries that a
     * bundle embeds.
     */
    Path classFolder() {
        return folder.resolve("target/classes/org/consort");
    }

    String packageOf(Path source) {
        return folder.resolve("src/main/java")
                .relativize(source.getParent())
                .toString()
                .replace(File.separatorChar, '.');
    }

    boolean hasManifest() {
        return Files.exists(folder.resolve(MANIFEST));
    }

    /** The manifest that bnd computed. */
    Manifest manifest() {
        try (InputStream in = Files.newInputStream(folder.resolve(MANIFEST))) {
            return new Manifest(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the version, or the range, that an {@code Export-Package} or {@code Import-Package} gives a package. */
    static String versionOf(String packageName, String header) {
        Matcher clause = Pattern.compile(
                        "(?:^|,)" + Pattern.quote(packageName) + "(?:;[^,;\"]+(?:\"[^\"]*\")?)*?;version=\"([^\"]+)\"")
                .matcher(header);
        if (!clause.find()) {
            throw new IllegalStateException(packageName + " has no version in " + header);
        }
        return clause.group(1);
    }

    private List<Path> sources(String under) {
        return files(folder.resolve(under)).stream()
                .filter(file -> file.toString().endsWith(".java"))
                .toList();
    }

    static List<Path> files(Path under) {
        if (!Files.isDirectory(under)) {
            return List.of();
        }
        try (Stream<Path> walk = Files.walk(under)) {
            return walk.filter(Files::isRegularFile).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return path;
    }
}

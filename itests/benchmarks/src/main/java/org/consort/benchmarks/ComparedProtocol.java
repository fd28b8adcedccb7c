package org.consort.benchmarks;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.consort.spi.protocol.ProtocolFactory;

/**
 * A protocol in a {@link ProtocolComparison}.
 *
 * @param jar where the protocol comes from; empty for Consort's own protocols
 */
record ComparedProtocol(ProtocolFactory factory, Optional<Path> jar) {

    /**
     * Returns Consort's protocol with this name, or all protocols of the jar with this path.
     *
     * @throws IllegalArgumentException if there is no such protocol, or it can't be loaded
     */
    static List<ComparedProtocol> of(String nameOrJar) throws IOException {
        return nameOrJar.endsWith(".jar") ? inJar(Path.of(nameOrJar).toAbsolutePath()) : List.of(named(nameOrJar));
    }

    String type() {
        return factory.type();
    }

    private static ComparedProtocol named(String name) {
        List<ProtocolFactory> own = factories(ComparedProtocol.class.getClassLoader());
        return own.stream()
                .filter(factory -> factory.type().equals(name))
                .map(factory -> new ComparedProtocol(factory, Optional.empty()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown protocol '" + name
                        + "': name a jar, or one of "
                        + own.stream().map(ProtocolFactory::type).sorted().toList()));
    }

    private static List<ComparedProtocol> inJar(Path jar) throws IOException {
        if (!Files.isRegularFile(jar)) {
            throw new IllegalArgumentException(jar + " does not exist: build it with 'mvn package'");
        }
        ClassLoader parent = ComparedProtocol.class.getClassLoader();
        List<?> own = factories(parent).stream().map(Object::getClass).toList();
        List<ComparedProtocol> found;
        try {
            // The loader stays open, because a protocol loads classes for as long as it runs.
            found = factories(new URLClassLoader(new URL[] {jar.toUri().toURL()}, parent)).stream()
                    .filter(factory -> !own.contains(factory.getClass()))
                    .map(factory -> new ComparedProtocol(factory, Optional.of(jar)))
                    .toList();
        } catch (ServiceConfigurationError | LinkageError e) {
            throw new IllegalArgumentException(
                    jar + " can't be loaded: " + e + ". Check the class name in META-INF/services, and that the jar"
                            + " contains its libraries",
                    e);
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException(
                    jar + " has no protocol: name its factory in META-INF/services/" + ProtocolFactory.class.getName());
        }
        return found;
    }

    private static List<ProtocolFactory> factories(ClassLoader loader) {
        return ServiceLoader.load(ProtocolFactory.class, loader).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
    }
}
